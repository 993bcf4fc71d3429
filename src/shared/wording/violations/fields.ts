import { plainCount } from '../counted.ts';
import { quantity } from '../formats.ts';
import { withParams } from './entry.ts';

/** Mistakes that a field of any request can have. */
export const fieldViolations = {
  unknown_field: { en: 'unknown field', pt: 'Este campo não é aceito aqui.' },
  cpf_or_cnpj: {
    en: 'expected a CPF or a CNPJ with valid check digits',
    pt: 'Informe um CPF ou um CNPJ válido.',
  },
  cpf: { en: 'expected a CPF: 11 digits, valid check digits', pt: 'Informe um CPF válido, com 11 dígitos.' },
  cnpj: {
    en: 'expected a CNPJ: 14 characters, valid check digits, upper case',
    pt: 'Informe um CNPJ válido, com 14 caracteres.',
  },
  email: { en: 'expected an e-mail address', pt: 'Informe um e-mail válido.' },
  phone: {
    en: 'expected 10 to 15 digits, with an optional +',
    pt: 'Informe o telefone com DDD: de 10 a 15 dígitos.',
  },
  url: {
    en: 'expected an https URL without spaces or credentials',
    pt: 'Informe um endereço que comece com https://, sem espaços nem senha.',
  },
  url_placeholder: {
    en: 'expected only the placeholders {orderKey} and {contractId}',
    pt: 'Entre chaves, use só {orderKey} e {contractId}.',
  },
  key: {
    en: 'expected 1 to 64 letters, digits, "_", "." or "-"',
    pt: 'Use até 64 letras sem acento, números, “_”, “.” ou “-”, sem espaços.',
  },
  amount: { en: 'expected an amount in reais such as "50000.00"', pt: 'Escreva o valor como 125.000,00.' },
  percentage: {
    en: 'expected a percentage as text, from "0" to "100", such as "12.5"',
    pt: 'Escreva uma porcentagem de 0 a 100, como 12,5.',
  },
  date: { en: 'expected a date such as 1980-12-31', pt: 'Informe uma data que exista, como 31/12/2026.' },
  date_in_future: { en: 'expected today or an earlier day', pt: 'Informe hoje ou um dia anterior.' },
  group_code: {
    en: 'expected a group code, such as A00060',
    pt: 'Informe o código do grupo, com até 6 letras e números, como A00060.',
  },
  month_before_last: withParams<{ last: number; found: number }>({
    en: ({ last, found }) => `expected a month before the last one (${last}), found ${found}`,
    pt: ({ last }) => `Este plano termina no mês ${last}. Informe um mês anterior.`,
  }),
  end_before_start: { en: 'expected a time after `from`', pt: 'O fim precisa vir depois do início.' },
  characters: {
    en: 'expected text without U+0000',
    pt: 'O texto tem caracteres que não podem ser gravados.',
  },
  required: { en: 'required', pt: 'Preencha este campo.' },
  repeated: { en: 'expected no repeats', pt: 'Há um item repetido. Deixe só um.' },
  invalid: { en: 'expected another value', pt: 'Este valor não é aceito aqui.' },
  number: { en: 'expected a number', pt: 'Escreva só o número, como 1.250,50.' },
  integer: { en: 'expected an integer', pt: 'Escreva um número inteiro.' },
  cell_error: {
    en: 'expected a value, not a failed formula',
    pt: 'A célula tem um erro ou uma fórmula sem valor.',
  },
  document_file: {
    en: 'expected a PDF, PNG, JPEG, TIFF or WebP file',
    pt: 'Anexe um PDF ou uma imagem de até 20 MB.',
  },
  callback_url: {
    en: 'expected a public address',
    pt: 'Informe um endereço público que comece com https://, ou um cadastrado para a área.',
  },
  too_small: withParams<{ min: number }>({
    en: ({ min }) => `expected at least ${min}`,
    pt: ({ min }) => `O mínimo é ${min}.`,
  }),
  too_big: withParams<{ max: number }>({
    en: ({ max }) => `expected at most ${max}`,
    pt: ({ max }) => `O máximo é ${max}.`,
  }),
  too_short: withParams<{ min: number }>({
    en: ({ min }) => `expected at least ${plainCount(min, 'character')}`,
    pt: ({ min }) => `Escreva pelo menos ${quantity(min, 'caractere')}.`,
  }),
  too_long: withParams<{ max: number }>({
    en: ({ max }) => `expected at most ${plainCount(max, 'character')}`,
    pt: ({ max }) => `Escreva no máximo ${quantity(max, 'caractere')}.`,
  }),
  too_few: withParams<{ min: number }>({
    en: ({ min }) => `expected at least ${plainCount(min, 'entry', 'entries')}`,
    pt: ({ min }) => `Inclua pelo menos ${min}.`,
  }),
  too_many: withParams<{ max: number }>({
    en: ({ max }) => `expected at most ${plainCount(max, 'entry', 'entries')}`,
    pt: ({ max }) => `Inclua no máximo ${max}.`,
  }),
  unknown_value: withParams<{ found: string }>({
    en: ({ found }) => `unknown value: ${found}`,
    pt: () => 'Esta opção não está cadastrada.',
  }),
};
