/** An erased person keeps their seat in a mandate, under this name and with a placeholder for their CPF. */
export const erasedName = 'Pessoa apagada';

/** @param code hexadecimal digits that tell erased people apart */
export const erasedSeat = (code: string): string => `apagada-${code.slice(0, 8)}`;

export const isErasedSeat = (document: string | undefined): boolean =>
  /^apagada-[0-9A-Za-z]{8}$/.test(document ?? '');
