/** An erased person keeps their seat in a mandate, under this name and with a placeholder for their CPF. */
export const erasedName = 'Pessoa apagada';

/** @param code hexadecimal digits that tell erased people apart */
export const erasedSeat = (code: string): string => `apagada-${code.slice(0, 8)}`;

export const isErasedSeat = (document: string | undefined): boolean =>
  /^apagada-[0-9A-Za-z]{8}$/.test(document ?? '');

/** How the reason of a version, or of a rejection, that an erasure stores begins. The erasure's reference follows. */
export const erasureReason = 'Erasure';

/** Returns a stored reason as the portal shows it. */
export const reasonWords = (reason: string): string =>
  reason.startsWith(`${erasureReason} `)
    ? `Eliminação de dados pessoais, pedido ${reason.slice(erasureReason.length + 1)}`
    : reason;
