// Lists of classes, operations and names as rules use them: an absent or empty one means any.

export const covers = (list: readonly string[] | undefined, value: string): boolean => !list || list.length === 0 || list.includes(value);
