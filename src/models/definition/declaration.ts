import { z } from 'zod';
import { featuresSchema, nameSchema as name } from './features.ts';

const text = z.string().trim().min(1, 'expected text');

const variable = z.strictObject({
  kind: z.enum(['number', 'category']),
  /**
   * Monotonic constraint on the default rate across a numeric variable's bins. If omitted: `monotone`, in
   * whichever direction fits better.
   */
  trend: z.enum(['rising', 'falling', 'monotone', 'any']).optional(),
  /** Values of a numeric variable that are codes, such as 9999 for "no record". Each gets its own bin. */
  special: z.array(z.number()).max(20).optional(),
  /** Manual bins: ascending, inclusive upper edges for a numeric variable, or groups of categories. */
  bins: z
    .union([z.array(z.number()).min(1).max(50), z.array(z.array(z.string()).min(1)).min(1).max(50)])
    .optional(),
  /** The reason code shown to customers: `Atrasos nos últimos 12 meses`. */
  reason: text,
  /** Sentences for customers, instead of those built from `reason`: for a `low`, `high` or `missing` value, or by category. */
  reasons: z
    .strictObject({
      low: text.optional(),
      high: text.optional(),
      missing: text.optional(),
      values: z.record(z.string(), text).optional(),
    })
    .optional(),
  /**
   * How to treat a value that training did not see, or a missing value if training had too few: `refer`
   * the application to a person (default), or score the value as the `worst` bin or as the `average`
   * applicant.
   */
  unknown: z.enum(['refer', 'worst', 'average']).optional(),
  /**
   * How to treat a number that lies beyond the training range by more than that range's width: score it in the
   * `outermost` bin (default), or also `refer` the application to a person.
   */
  outOfRange: z.enum(['outermost', 'refer']).optional(),
  /** The data source, such as `cadastro` or `bureau`. Customers may ask which data were used and where they came from. */
  source: text,
  /**
   * Why the value can be missing. Without it, an approval that lacks the value is referred if the variable's worst bin
   * would refuse it. Required if applicants without a value default far more often than others, because that pattern
   * also appears when a field is emptied after a loan defaults, which leaks the outcome.
   */
  missing: text.optional(),
  /**
   * `true`: a protected attribute, which is never trained on and is compared in the fairness figures.
   * `false`: not protected, whatever the variable's name suggests; needs `justification` if the name contains
   * a forbidden word such as `cpf`. If omitted, it is inferred from the name.
   */
  protected: z.boolean().optional(),
  /** Why the variable may be used although it looks protected, leaked or like an identifier. It appears in the validation report. */
  justification: text.optional(),
});

const listedValues = z
  .array(z.union([text, z.number(), z.boolean()]))
  .min(1)
  .max(1_000);

const knockOut = z.strictObject({
  /** The column of `applications`, or the feature, that the rule tests. It need not be a variable. */
  field: name,
  /** The rule applies to a number that is less than `below`, or greater than `above`. */
  below: z.number().optional(),
  above: z.number().optional(),
  /** Instead of limits: the rule applies to the values of `in`, or to all but those of `notIn`. */
  in: listedValues.optional(),
  notIn: listedValues.optional(),
  /** Whether the rule refuses the application (default), or refers it to a person. */
  action: z.enum(['refuse', 'refer']).optional(),
  /** The sentence that the customer reads: `É preciso ter 18 anos ou mais.` */
  reason: text,
  source: text,
});

/** A credit model's definition; see `docs/reference/models.md`. Types are erased before a file runs, so this schema validates it. */
export const declarationSchema = z.strictObject({
  name,
  about: text,
  /** The bank department (area) that owns the model and its decisions. */
  area: text,
  /**
   * SQL over the lake with one row per application, as known on its day: `proposta_id`, `data_proposta`, the variables
   * and the groups. Optional: `valor` (amount requested), `aprovada` (default: a contract exists) and `propensao` (the
   * probability with which it was approved, below 1 for exploration).
   */
  applications: text,
  /**
   * SQL over the lake with one row per contract: `proposta_id`, `data_contrato` and `data_inadimplencia` (the day of
   * default, or null). Optional: `resultado` (profit or loss to date).
   *
   * Omit it for a labelled data set. `applications` then needs a boolean `inadimplente`, and its `proposta_id` and
   * `data_proposta` are optional.
   */
  contracts: text.optional(),
  /**
   * With `contracts`: the day to which defaults are known, or a SQL query that returns it. Loans mature only up to that
   * day. Default: the newest `data_inadimplencia`.
   */
  defaultsKnownUntil: z
    .string()
    .trim()
    .refine(
      (given) => z.iso.date().safeParse(given).success || /\b(select|from)\b/i.test(given),
      'expected a day such as 2026-12-31, or a query that returns one',
    )
    .optional(),
  /** The column of `applications` with each row's sampling weight: the number of applications that it stands for. */
  weight: name.optional(),
  /** Results of `defineFeatures`. Their values are joined to each application as they were known at `data_proposta`. */
  features: z.array(featuresSchema).min(1).optional(),
  /** With `features`: the column of `applications` that has the customer's key. */
  customer: name.optional(),
  /** The outcome window: a contract is good if it did not default within this many months, and immature until then. */
  months: z.int().min(1).max(60),
  /**
   * How many of the newest months with matured outcomes are kept out of training, for evaluation. Default: a
   * quarter of the matured months, at most 3.
   */
  outOfTimeMonths: z.int().min(1).max(24).optional(),
  variables: z.record(name, variable).refine((all) => Object.keys(all).length > 0, 'expected at least one'),
  /** Columns of `applications` by which approval and default rates are compared. They are never trained on. */
  groups: z.array(name).optional(),
  /** Columns by which performance is reported, such as an income band. Unlike groups, they may be approved unequally. */
  segments: z.array(name).optional(),
  /** Rules that refuse or refer an application whatever its score, by name. */
  knockOuts: z.record(name, knockOut).optional(),
  /**
   * Words that no variable's name may contain, besides the sensitive attributes that Lastro always forbids.
   */
  barred: z.array(name).optional(),
  approve: z.strictObject({
    /** The cut-off: the lowest score that is approved. */
    from: z.int().optional(),
    /** Instead of `from`: the highest probability of default that is approved. Each version converts it to points. */
    maxProbability: z.number().gt(0).lt(1).optional(),
    /** Share of applications below the cut-off that is approved anyway, so that later versions see their outcomes. */
    explore: z.number().min(0).max(0.2).optional(),
    /** The maximum `amountCents` of an application that is approved below the cut-off through `explore`. */
    exploreUpToCents: z.int().min(0).optional(),
    /**
     * An application is referred to a person if it lacks more than this share of the variables that most
     * training applicants had. Default: 0.5.
     */
    maxMissing: z.number().min(0).max(1).optional(),
  }),
  /**
   * An externally trained model instead of a scorecard. `file` is relative to the definition. `learnedUntil` is the last
   * application day in its training data; it is evaluated on later months.
   */
  onnx: z.strictObject({ file: text, learnedUntil: z.iso.date() }).optional(),
  /**
   * Who promotes a version that passes the promotion gate: one `person` (default), `two_people`, or the
   * `gate` automatically.
   */
  promote: z.enum(['person', 'two_people', 'gate']).optional(),
});

export type ModelDeclaration = z.output<typeof declarationSchema>;

export type Model = ModelDeclaration & { readonly checked: true };

export type Variable = z.output<typeof variable> & { readonly name: string };

const variablesOf = ({ variables }: Pick<ModelDeclaration, 'variables'>): Variable[] =>
  Object.entries(variables).map(([name, each]) => ({ ...each, name }));

/** The variables that a version may be trained on, in the order of the definition. */
export const inputsOf = (declaration: Pick<ModelDeclaration, 'variables'>): Variable[] =>
  variablesOf(declaration).filter((each) => each.protected !== true);

export const protectedOf = (declaration: Pick<ModelDeclaration, 'variables'>): Variable[] =>
  variablesOf(declaration).filter((each) => each.protected === true);

/** The columns that are checked for fairness: the declared groups and the protected attributes. */
export const fairnessGroupsOf = (declaration: Pick<ModelDeclaration, 'variables' | 'groups'>): string[] => [
  ...new Set([...(declaration.groups ?? []), ...protectedOf(declaration).map((each) => each.name)]),
];

/** The columns by which applicants are compared: those that are checked for fairness, and the segments. */
export const groupsOf = (
  declaration: Pick<ModelDeclaration, 'variables' | 'groups' | 'segments'>,
): string[] => [...new Set([...fairnessGroupsOf(declaration), ...(declaration.segments ?? [])])];

export type KnockOut = z.output<typeof knockOut> & { readonly name: string };

/** The knock-out rules, sorted by name, because a stored definition does not keep their order. */
export const knockOutsOf = ({ knockOuts = {} }: Pick<ModelDeclaration, 'knockOuts'>): KnockOut[] =>
  Object.entries(knockOuts)
    .map(([name, each]) => ({ ...each, name }))
    .sort((one, next) => (one.name < next.name ? -1 : 1));

/** The query of `defaultsKnownUntil`. Undefined if that is a day, or is not set. */
export const knownDayQuery = ({
  defaultsKnownUntil: stated,
}: Pick<ModelDeclaration, 'defaultsKnownUntil'>): string | undefined =>
  z.iso.date().safeParse(stated).success ? undefined : stated;
