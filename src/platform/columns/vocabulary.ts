// What a column's title says about its values, for `load`, `sql` and `pipeline new` alike.

import { snakeCase } from './names.ts';

const vocabulary = {
  money:
    'valor vl vlr preco saldo montante receita despesa salario renda capital amount price balance cost salary',
  /** Often money, but not often enough to decide a type. */
  measure: 'value tarifa fee limite credito debito juros',
  /** Figures that do not add up. */
  rate: 'taxa tx rate pct perc percentual percent indice ratio media medio mediana average avg mean unitario cotacao',
  quantity: 'qtd qtde quantidade count centavos cents',
  /** Says something about an identifier, as in `tem_cpf`, without holding one. */
  aggregate: 'qtd qtde total tem possui',
  code: 'id cod codigo tipo type',
  numbered: 'no nr num numero code agencia conta contrato filial grupo',
  /** Codes with levels, such as 1.10. */
  outline: 'conta cod codigo classificacao rubrica item versao cosif account code version',
  document: 'cpf cnpj cep telefone celular',
  documentPart: 'basico base raiz ordem dv',
  date: 'data dt dia date vencimento emissao nascimento',
  /** Ends the name of an instant, as in `created_at`. */
  instant: 'created updated timestamp time at em',
  period: 'ano mes',
  /** Numbers that are often padded with zeros. */
  ordinal: 'dia mes hora minuto semana trimestre year month day hour minute week quarter',
  month:
    'jan fev feb mar abr apr mai may jun jul ago aug set sep out oct nov dez dec janeiro fevereiro marco abril maio junho julho agosto setembro outubro novembro dezembro',
  portuguese:
    'valor saldo preco nome cliente conta agencia descricao historico lancamento vencimento emissao nascimento pagamento quantidade produto contrato cidade dia cpf cnpj uf',
};

/** Whether a title has a word of one of these kinds. */
export const hasWord = (title: string, ...kinds: (keyof typeof vocabulary)[]): boolean =>
  snakeCase(title)
    .split('_')
    .some((word) => kinds.some((kind) => ` ${vocabulary[kind]} `.includes(` ${word} `)));

/** Whether a title names money: `Receita` does, and `Código da Receita` does not. */
export const namesMoney = (title: string): boolean =>
  hasWord(title, 'money') && !hasWord(title, 'code', 'quantity', 'period');

export const isPortuguese = (title: string): boolean => /[ãõ]/i.test(title) || hasWord(title, 'portuguese');
