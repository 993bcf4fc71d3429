import { type Patterns, translated } from './words.ts';

/** Portuguese translations of the API's validation messages, by pattern. */
const patterns: Patterns = [
  [/^expected a CPF or a CNPJ/, () => 'Informe um CPF ou um CNPJ válido.'],
  [/^expected a CPF/, () => 'Informe um CPF válido, com 11 dígitos.'],
  [/^expected a CNPJ/, () => 'Informe um CNPJ válido, com 14 caracteres.'],
  [/^required: this area does not accept orders without an amount/, () => 'A área exige o valor da ordem.'],
  [/^expected at least (.+), the area's limit/, (least) => `O mínimo da área é ${least}.`],
  [/^expected at most (.+), the area's limit/, (most) => `O máximo da área é ${most}.`],
  [/^not an amount/, () => 'Escreva o valor como 125.000,00.'],
  [/^cell: not-an-amount/, () => 'Escreva o valor como 125.000,00.'],
  [
    /^cell: shortened/,
    () => 'A planilha encurtou este número. Digite-o inteiro, ou formate a coluna como texto.',
  ],
  [/^cell: ambiguous/, () => 'Pode ser um CPF ou um CNPJ sem os zeros iniciais. Digite-o inteiro.'],
  [/^cell: no-column/, () => 'Escolha acima a coluna deste campo.'],
  [/^cell: cell-error/, () => 'A célula tem um erro ou uma fórmula sem valor.'],
  [
    /^cell: misaligned/,
    () => 'A linha tem mais células que títulos, ou aspas abertas. Digite o valor e o contrato.',
  ],
  [/^expected a percentage/, () => 'Escreva uma porcentagem de 0 a 100, como 12,5.'],
  [/^expected 1 to 240 months/, () => 'Escreva de 1 a 240 meses.'],
  [/^expected a bid of at most 100 %/, () => 'O lance todo é de no máximo 100% do crédito.'],
  [/^unknown value:/, () => 'Esta opção não existe nos domínios.'],
  [/^expected a value that the area allows/, () => 'A área não permite esta opção.'],
  [/^unknown area/, () => 'Esta área não existe.'],
  [/^the area is inactive/, () => 'Esta área está encerrada.'],
  [
    /^expected (\d+) to (\d+) guarantors, found (\d+)/,
    (least, most, found) => `A área pede de ${least} a ${most} garantidores; há ${found}.`,
  ],
  [/^this party is already in the order/, () => 'Esta parte já está na ordem.'],
  [
    /^not allowed: the area looks up signing powers/,
    () => 'A área consulta os poderes: não declare quem assina.',
  ],
  [
    /^representatives are required/,
    () => 'Declare os representantes: a área não consulta os poderes deste ato.',
  ],
  [/^groups and rules are required/, () => 'Declare quem assina: a área não consulta os poderes deste ato.'],
  [/^expected at least one rule/, () => 'Escolha a cláusula e preencha o que ela pede.'],
  [/^expected at most (\d+), found (\d+)/, (most, found) => `São no máximo ${most}; há ${found}.`],
  [/^expected a company of this order/, () => 'Escolha uma empresa desta ordem.'],
  [/^expected each representative of a company once/, () => 'Este representante já está na lista.'],
  [/^not allowed: callbacks are disabled for this area/, () => 'A área não aceita endereço de retorno.'],
  [/^expected 10 to 15 digits/, () => 'Informe o telefone com DDD: de 10 a 15 dígitos.'],
  [
    /^expected the reason for the request/,
    () => 'Diga para que os dados são necessários, em 5 a 500 caracteres.',
  ],
  [/^expected an e-mail address/, () => 'Informe um e-mail válido.'],
  [/^e-mail is not configured/, () => 'Esta instalação não envia e-mail.'],
  [/^expected an? (?:https )?URL/, () => 'Informe um endereço que comece com https://.'],
  [/^expected (?:an instant|a time) after/, () => 'O fim do período precisa vir depois do início.'],
  [/^expected one of (.+), found none/, () => 'Preencha pelo menos um dos campos abaixo.'],
  [/^required for /, () => 'Preencha este campo.'],
  [/^expected an order status/, () => 'Escolha uma situação da lista.'],
  [/^expected a person and a reservation that are uncertain/, () => 'Esta ressalva não está mais em dúvida.'],
  [/^expected a rule that could not be read/, () => 'Esta regra não está mais em dúvida.'],
  [/^required: the rule applies/, () => 'Diga quem assina segundo a regra.'],
  [/^expected an amount in reais/, () => 'Escreva o valor como 125.000,00.'],
  [/^expected a date such as/, () => 'Informe uma data que exista, como 31/12/2026.'],
  [/^expected a whole number of quotas/, () => 'Informe um número inteiro de quotas.'],
  [/^expected a value, not a failed formula/, () => 'A célula tem um erro ou uma fórmula sem valor.'],
  [/^expected a day on or after/, () => 'O fim precisa vir depois do início.'],
  [/^expected a day from today to five years/, () => 'Informe uma data de hoje a cinco anos.'],
  [/^expected more than "above"/, () => 'O valor final precisa ser maior que o inicial.'],
  [/^this person is listed above in the same role/, () => 'Esta pessoa já tem este cargo no mesmo período.'],
  [/^this CPF or CNPJ is listed above/, () => 'Este documento já aparece com outro nome.'],
  [/^expected the clause that the reviewer/, () => 'Escreva a cláusula que o revisor deve ler.'],
  [/^expected a fact that a rule depends on/, () => 'Nenhuma regra depende desta aprovação.'],
  [
    /^expected a person (and a role )?from this list/,
    () => 'Uma regra ou um substabelecimento cita quem não está na lista.',
  ],
  [/^expected the CPF of the spouse/, () => 'Informe o CPF do cônjuge.'],
  [/^expected text without/, () => 'O texto tem caracteres que não podem ser gravados.'],
  [/^expected at least (\d+) entries/, (least) => `Inclua pelo menos ${least}.`],
  [/^expected at least (\d+) characters/, (least) => `Escreva pelo menos ${least} caracteres.`],
  [/^expected at most (\d+) characters/, (most) => `Escreva no máximo ${most} caracteres.`],
  [/found nothing$|^expected 1 to 64 letters/, () => 'Preencha este campo.'],
  [
    /^expected (?:"|(?:a string|a number|an integer|an array|an object|true or false|another \w+|at (?:least|most) \d+)(?:,|$))/,
    () => 'Este valor não é aceito aqui.',
  ],
];

/**
 * Translates a validation message into Portuguese. An unrecognised one is quoted inside a generic message.
 */
export const violationWords = (message: string): string =>
  translated(patterns, message) ?? `Valor não aceito (${message}).`;
