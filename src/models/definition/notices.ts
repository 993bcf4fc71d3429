import { defineNotice } from '../../shared/notice.ts';

export const variableOptionUnusedNotice = defineNotice({
  code: 'models.variable_option_unused',
  harmlessBecause: 'The option does not apply to this kind of variable, so the model is the same without it.',
  message: ({ name, text }: { name: string; text: string }) => `variables.${name}.${text}`,
});

export const explorationLimitUnusedNotice = defineNotice({
  code: 'models.exploration_limit_unused',
  harmlessBecause: 'Nothing is explored, so there is nothing to limit.',
  message: () => 'approve.exploreUpToCents has no effect without `explore`',
});

export const featuresUnusedNotice = defineNotice({
  code: 'models.features_unused',
  harmlessBecause: 'The model uses exactly the variables that it lists.',
  message: () => 'features has no effect, because `variables` lists none of their values',
});

export const declarationInvalidNotice = defineNotice({
  code: 'models.declaration_invalid',
  harmlessBecause: 'Training refuses the definition, and the stored versions are unchanged.',
  message: ({ error }: { error: string }) => error,
});
