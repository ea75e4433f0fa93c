// Days that Date.parse takes and no calendar has.

/** Whether the YYYY-MM-DD that `text` begins with is read as a day of the next month, as the 30th of February is. */
export function isPastEndOfMonth(text: string): boolean {
  const day = text.slice(0, 10);
  return /^\d{4}-\d\d-\d\d$/.test(day) && new Date(day).getUTCDate() < Number(day.slice(8));
}
