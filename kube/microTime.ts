// The present time as Kubernetes' MicroTime, which must have six decimals.

export const microTime = (): string => new Date().toISOString().replace('Z', '000Z');
