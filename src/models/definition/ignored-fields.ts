import type { Notice } from '../../shared/notice.ts';
import { groupsOf, knockOutsOf, type ModelDeclaration } from './declaration.ts';
import { errorsOf } from './define.ts';
import { featureNames } from './features.ts';
import {
  declarationInvalidNotice,
  explorationLimitUnusedNotice,
  featuresUnusedNotice,
  variableOptionUnusedNotice,
} from './notices.ts';

const ignoredInVariable = ({
  kind,
  trend,
  reasons = {},
}: ModelDeclaration['variables'][string]): string[] => {
  if (kind === 'number') {
    const texts = Object.keys(reasons.values ?? {}).filter((value) => Number.isNaN(Number(value)));
    return texts.map(
      (value) => `reasons.values.${value} has no effect on a number; use \`low\` and \`high\``,
    );
  }

  return [
    ...(trend === undefined || trend === 'any' ? [] : ['trend has no effect on a category; remove it']),
    ...(['low', 'high'] as const)
      .filter((side) => reasons[side] !== undefined)
      .map((side) => `reasons.${side} has no effect on a category; use \`values\``),
  ];
};

/**
 * Returns a line for each field of a definition that has no effect. It also repeats the checks of `defineModel`, whose
 * result a file may have changed.
 */
export const ignoredFields = (declaration: ModelDeclaration): Notice[] => {
  const { variables, features, approve, weight } = declaration;
  const tested = knockOutsOf(declaration).map(({ field }) => field);
  const used = [...Object.keys(variables), ...groupsOf(declaration), ...tested, weight];
  const limitsNothing = approve.exploreUpToCents !== undefined && approve.explore === undefined;

  return [
    ...errorsOf(declaration).map((error) => declarationInvalidNotice({ error })),
    ...Object.entries(variables).flatMap(([name, variable]) =>
      ignoredInVariable(variable).map((text) => variableOptionUnusedNotice({ name, text })),
    ),
    ...(limitsNothing ? [explorationLimitUnusedNotice()] : []),
    ...(featureNames(features).some((name) => used.includes(name)) || features === undefined
      ? []
      : [featuresUnusedNotice()]),
  ];
};
