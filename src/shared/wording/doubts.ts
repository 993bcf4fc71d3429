/** Ends the Portuguese sentence of every doubt about a mandate. */
export const orConfirm = ', ou confirme o cadastro como está';

/** Whether the text of a fact or of a reservation is the sentence of a doubt. */
export const isDoubtText = (text: string): boolean => text.includes(orConfirm);
