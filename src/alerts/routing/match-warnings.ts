import type { Db } from '../../platform/postgres/pool.ts';
import { editDistance } from '../../shared/edit-distance.ts';
import { type Notice, type NoticeText, noticeTexts, prefixNotice } from '../../shared/notice.ts';
import { alertTypes, severities } from '../contract.ts';
import type { Rule } from '../rules/rule-file.ts';
import { fillAll } from '../rules/template.ts';
import { externalAlertNames } from '../store.ts';
import { isMatched, type Match } from './matching.ts';
import {
  allUnroutedNotice,
  someUnroutedNotice,
  unknownLabelNotice,
  unknownTableNotice,
  unknownValueNotice,
} from './notices.ts';
import type { Routes } from './routes-file.ts';

/** Returns the known word that `given` most likely misspells or abbreviates, if any. */
const nearest = (given: string, known: readonly string[]): string | undefined => {
  const lower = given.toLowerCase();
  const distanceTo = (word: string): number => editDistance(lower, word.toLowerCase());
  const similar = known.filter(
    (word) => distanceTo(word) <= word.length / 3 || word.toLowerCase().startsWith(lower),
  );
  return similar.toSorted((one, next) => distanceTo(one) - distanceTo(next))[0];
};

/** The labels that the queries of Lastro's rules give their alerts. Other rules may give any. */
const queryLabels =
  'table pipeline model stream partner service subject source check alert area kind key part queue title version finding'.split(
    ' ',
  );

/**
 * Warns about a matcher's misspelt labels and its unknown names, types or severities. `names` are the known alerts.
 * With `tables`, it also warns about any other table.
 */
const matchWarnings = (names: readonly string[], match: Match, tables?: readonly string[]): Notice[] => {
  const knownValues = new Map<string, readonly string[]>([
    ['name', names],
    ['type', alertTypes],
    ['severity', severities],
  ]);

  return Object.entries(match).flatMap(([label, values]): Notice[] => {
    const known = knownValues.get(label);
    if (label === 'table' && tables) {
      const missing = [values].flat().filter((value) => value !== '' && !tables.includes(value));
      return missing.map((value) => {
        const meant = nearest(value, tables);
        return unknownTableNotice({ value, meant });
      });
    }
    if (queryLabels.includes(label)) {
      return [];
    }
    if (!known) {
      // Prometheus users may write `alertname` for the label that Lastro calls `name`.
      const meant = label === 'alertname' ? 'name' : nearest(label, [...knownValues.keys(), ...queryLabels]);
      return meant ? [unknownLabelNotice({ label, meant })] : [];
    }

    const unknown = [values].flat().filter((value) => !known.includes(value));
    return unknown.map((value) => {
      const meant = nearest(value, known);
      return unknownValueNotice({ label, value, meant });
    });
  });
};

/**
 * Returns a warning for each part of a silence that no known alert can match. The silence is valid anyway: it may be
 * meant for a rule that is about to be added, or that only an Alertmanager has.
 */
export const silenceWarnings = async (
  db: Db,
  rules: readonly Pick<Rule, 'name'>[],
  match: Match,
): Promise<NoticeText[]> =>
  noticeTexts(matchWarnings([...rules.map(({ name }) => name), ...(await externalAlertNames(db))], match));

/**
 * Warns about critical rules that match no route. Only the labels written in a rule are checked; at run time, a route
 * may still match a label that comes from the rule's query.
 */
const unroutedWarnings = (rules: readonly Rule[], { routes }: Routes): Notice[] => {
  const critical = rules
    .map(({ name, labels }) => ({ name, labels: fillAll(labels, { labels: {}, value: 0 }) }))
    .filter(({ labels }) => labels['severity'] === 'critical');
  const unrouted = critical.filter((alert) => !routes.some(({ match }) => isMatched(match, alert)));
  if (unrouted.length === 0) return [];

  const otherLabels = new Set(routes.flatMap(({ match }) => Object.keys(match)));
  for (const label of ['name', 'type', 'severity']) otherLabels.delete(label);
  const unless =
    otherLabels.size > 0 ? `, unless a route matches their ${[...otherLabels].join(' or ')}` : '';
  if (unrouted.length === critical.length) return [allUnroutedNotice({ unless })];

  const names = [...new Set(unrouted.map(({ name }) => name))];
  return [someUnroutedNotice({ unless, names })];
};

/** Returns warnings about the matchers of a routes file that no alert can match. `tables` are all tables, if they are known. */
export const matcherWarnings = (
  rules: readonly Rule[],
  routes: Routes,
  tables?: readonly string[],
): Notice[] => {
  const warningsAt = (place: string, match: Match): Notice[] => {
    // If Lastro has no rules, all alerts come from an Alertmanager. Their names are unknown here, so accept any name.
    const names = rules.length > 0 ? rules.map(({ name }) => name) : [match['name'] ?? []].flat();
    return matchWarnings(names, match, tables).map((warning) => prefixNotice(`${place}: `, warning));
  };

  return [
    ...routes.routes.flatMap(({ match }, index) => warningsAt(`route ${index + 1}`, match)),
    ...routes.inhibit.flatMap(({ by, match }, index) =>
      [by, match].flatMap((each) => warningsAt(`inhibit ${index + 1}`, each)),
    ),
  ];
};

/** Returns the `matcherWarnings`, and warnings about unrouted critical alerts. The rules named in `optional` need no route. */
export const routeWarnings = (
  rules: readonly Rule[],
  routes: Routes,
  optional: readonly string[] = [],
): NoticeText[] =>
  noticeTexts([
    ...matcherWarnings(rules, routes),
    ...unroutedWarnings(
      rules.filter(({ name }) => !optional.includes(name)),
      routes,
    ),
  ]);
