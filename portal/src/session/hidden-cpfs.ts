// Keeps CPFs and e-mail addresses out of page URLs, which the load balancer logs on every reload. A searched CPF is kept in
// `sessionStorage`, and the URL has only a placeholder.

const prefix = 'cpf-oculto-';

/** The URL parameters that may contain a CPF. */
const personParameters = ['busca', 'clientId', 'requesterId', 'participantId'];

/** Matches nine to eleven digits in a row, with any separators: a CPF, also a mistyped one, but no CNPJ. */
const mayHaveCpf = (text: string): boolean => /(?<!\d)\d{9,11}(?!\d)/.test(text.replaceAll(/[\s./-]/g, ''));

const placeholders = (): string[] =>
  Object.keys(window.sessionStorage).filter((key) => key.startsWith(prefix));

/** Returns the value to put in the URL: a placeholder if `value` may contain a CPF, otherwise `value` itself. */
export const hideCpf = (name: string, value: string): string => {
  if (!personParameters.includes(name) || !(mayHaveCpf(value) || value.includes('@'))) return value;

  const known = placeholders().find((key) => window.sessionStorage.getItem(key) === value);
  // The placeholder is random, so that a link copied from another tab cannot resolve to a different CPF in this tab.
  const placeholder = known ?? `${prefix}${Math.random().toString(36).slice(2, 10)}`;
  window.sessionStorage.setItem(placeholder, value);
  return placeholder;
};

/** Reverses `hideCpf`. A placeholder from another tab is returned unchanged, so the search finds nothing. */
export const revealCpf = (text: string): string =>
  (text.startsWith(prefix) && window.sessionStorage.getItem(text)) || text;

export const forgetCpfs = (): void => {
  for (const key of placeholders()) window.sessionStorage.removeItem(key);
};
