import { foldText } from '../../shared/wording/accents.ts';

/**
 * The classification of a sensitive column. `lastro model new`, definition validation and the promotion gate
 * all use it.
 *
 * - `protected`: sensitive data (Lei 12.414/2011, art. 3, § 3, II; LGPD, art. 5, II), or another ground of
 *   discrimination
 * - `identifying`: a model would learn the person instead of the risk
 * - `proxy`: lawful in general, but it can stand in for a protected attribute
 */
export type Attribute = {
  readonly kind: 'protected' | 'identifying' | 'proxy';
  /** The word in the column's name that triggered the classification. */
  readonly word: string;
  /**
   * If true, a model definition that uses the column is rejected. Other protected attributes only raise an
   * objection at the promotion gate.
   */
  readonly isBarred: boolean;
};

/** Abbreviations and particles that stay attached to the next word in a column's name: `TpSexo` loads as `tpsexo`. */
const prefixes =
  'tp|tip|tipo|cd|co|cod|code|ds|dsc|des|desc|fl|flg|flag|ic|in|ind|id|is|nm|no|nr|nu|num|sg|st|tx|dt|qt|vl|de|da|do|of';

const rule = (kind: Attribute['kind'], isBarred: boolean, words: string) => ({
  kind,
  isBarred,
  pattern: new RegExp(
    `(?:^|_)(?!stage|decor)(${prefixes})??(${words.trim().split(/\s+/).join('|')})(?=_|$)`,
    'g',
  ),
});

const rules = [
  rule(
    'protected',
    true,
    `raca cor(?!_(?:d[oa]_)?(?:veiculo|carro|moto|produto|cartao)) etnia origem_social origem_etnica saude deficiencia doenca
     genetica orientacao_sexual vida_sexual religiao crenca opiniao_politica partido sindicato`,
  ),
  rule('identifying', true, 'cpf cnpj documento nome email telefone celular endereco'),
  rule(
    'protected',
    false,
    `sex sexo gender genero feminino masculino female male mulher homem gestante gravidez gravida pregnan[a-z]+
     marriage married marital est(?:ado)?_?civil casad[oa] conjugal (?:personal|family|civil)_?status
     race raca_?cor ethni[a-z]+ etni[a-z]+ indigena quilombola
     religi[a-z]+ sindica[a-z]+ health disab[a-z]+ deficien[a-z]+ pcd nationality nacionalidade estrangeir[oa] foreign(?:er|_worker)`,
  ),
  rule(
    'proxy',
    false,
    'idade age faixa_etaria nascimento nasc birth[a-z]* naturalidade cep zip(?:code)? postcode postal bairro',
  ),
];

export const attributeOf = (name: string): Attribute | undefined => {
  // A word behind a prefix is less certain, so it never makes a definition invalid.
  const matches = rules.flatMap(({ kind, isBarred, pattern }) =>
    [...name.matchAll(pattern)].map(([, prefix, word = '']) => ({
      kind,
      word,
      isBarred: isBarred && prefix === undefined,
    })),
  );
  return matches.find(({ isBarred }) => isBarred) ?? matches[0];
};

const sexOrMaritalStatus =
  /\b((fe)?male|(wo)?m[ae]n|masculino|feminino|homem|mulher|(un)?married|single|divorced|separated|widow(ed|er)?|(solteir|casad|divorciad|separad|viuv)[oa])\b/;

/** Whether a column's distinct values state a person's sex or marital status, whatever the column is called. */
export const hasProtectedValues = (values: readonly string[]): boolean => {
  const words = values.map((value) => foldText(value.replaceAll('_', ' ')));
  const stating = words.filter((word) => sexOrMaritalStatus.test(word)).length;
  return words.toSorted().join() === 'f,m' || (stating >= 2 && stating >= words.length / 2);
};

/**
 * Statistics of a numeric column, from `numberProfileSql`. `span` is the size of the value range, or null
 * unless all values are integers.
 */
export type NumberProfile = {
  readonly count: number;
  readonly distinct: number;
  readonly span: number | null;
};

export const numberProfileSql = (value: string): string =>
  `{'count': count(${value})::DOUBLE, 'distinct': count(DISTINCT ${value})::DOUBLE,
    'span': CASE WHEN bool_and(${value} = floor(${value})) THEN max(${value}) - min(${value}) + 1 END}`;

/** Whether a column is named like a key: `id`, `nr_contrato`, `idcliente`, `sk_id_curr`. */
export const hasIdentifierName = (name: string): boolean =>
  /^(id|numero|num|nr|nro|codigo|cod|cd|protocolo|matricula|seq|chave)(cliente|contrato|proposta)?(_|$)|_id(_|$)|^(contrato|proposta)$/.test(
    name,
  );

/**
 * Whether an integer column looks like an identifier: it has an id-like name and mostly distinct values, or
 * far fewer repeats than chance would give in its range.
 */
export const isIdentifier = (name: string, { count, distinct, span }: NumberProfile): boolean => {
  if (span === null) return false;
  if (hasIdentifierName(name)) return distinct > count / 2 && distinct > 20;
  const repeatsByChance = count ** 2 / (2 * span);
  return distinct >= 0.99 * count && repeatsByChance >= 10 && count - distinct <= repeatsByChance / 20;
};
