/**
 * The desk's part of the warnings about definitions. It is wired here, because the data folders do not import the desk's.
 * Every pass asks for these warnings, so the desk's modules are imported only if there is something to check.
 */

import { mappingWarnings, readMapping } from '../archive/archive.ts';
import type { WarningSource } from '../plans/plans.ts';
import type { DefinitionWarning } from '../platform/cli/definition-warnings.ts';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { connectionWarnings } from '../platform/connections/warnings.ts';
import { isInline } from '../platform/yaml-file.ts';
import { nearest } from '../shared/edit-distance.ts';
import { defineNotice, type Notice } from '../shared/notice.ts';

const inConnections = (
  { LASTRO_CONNECTIONS: value }: Config,
  notices: readonly Notice[],
): DefinitionWarning[] => {
  const file = value === undefined || isInline(value) ? 'LASTRO_CONNECTIONS' : value;
  return notices.map((notice) => ({ file, notice }));
};

const connectionFields: WarningSource = async ({ config }) => {
  if (config.LASTRO_CONNECTIONS === undefined) {
    return [];
  }

  const { partnerConnectionWarnings } = await import('../partners/partners.ts');
  return inConnections(config, [
    ...connectionWarnings(connectionsOf(config)),
    ...partnerConnectionWarnings(config),
  ]);
};

const settingReplacedNotice = defineNotice({
  code: 'entry.setting_replaced',
  harmlessBecause: 'The connections file is documented to take precedence, and it is used whole.',
  message: ({ entry, name }: { entry: string; name: string }) =>
    `${entry} replaces ${name}; unset that setting`,
});

const replacedSettings: WarningSource = ({ config, env }) => {
  const { partners, servicenow } = connectionsOf(config);
  const replaced = (entry: string, ...settings: string[]): Notice[] =>
    settings.filter((name) => env[name]).map((name) => settingReplacedNotice({ entry, name }));

  return inConnections(config, [
    ...(partners.default
      ? replaced('partners.default', 'PARTNERS_URL', 'PARTNERS_SECOND_URL', 'PARTNERS_TOKEN')
      : []),
    ...(servicenow ? replaced('servicenow', 'SERVICENOW_URL', 'SERVICENOW_TOKEN') : []),
  ]);
};

const webhookAreaUnknownNotice = defineNotice({
  code: 'entry.webhook_area_unknown',
  harmlessBecause:
    "The webhook gets fewer messages, never another area's, and the API still has every order.",
  message: ({ name, area, advice }: { name: string; area: string; advice: string }) =>
    `webhooks.${name}.areas: there is no area ${area}, so it gets no message; ${advice}`,
});

/** If a partner has the areas, one without orders is unknown here, so only an id in another case is a sure mistake. */
const webhookAreas: WarningSource = async ({ config, stored }) => {
  const listed = Object.entries(connectionsOf(config).webhooks).flatMap(([name, { areas = [] }]) =>
    areas.map((area) => ({ name, area })),
  );
  if (!stored || listed.length === 0) {
    return [];
  }

  const { rows } = await stored.pool.query<{ id: string; isStored: boolean }>(
    `SELECT area_id AS id, false AS "isStored" FROM areas
     UNION SELECT chave COLLATE "default", true FROM mandatos WHERE tipo = 'areas' ORDER BY 1`,
  );
  const known = rows.map(({ id }) => id);
  const { servesAlone } = await import('../mandates/mandates.ts');
  const knowsAll = servesAlone(config, 'parameters') && rows.some(({ isStored }) => isStored);

  const notices = listed.flatMap(({ name, area }) => {
    const meant = nearest(area, known);
    const isMistake = !known.includes(area) && (knowsAll || meant?.toLowerCase() === area.toLowerCase());
    const advice = meant ? `did you mean ${meant}?` : 'correct the id, or store the area';
    return isMistake ? webhookAreaUnknownNotice({ name, area, advice }) : [];
  });
  return inConnections(config, notices);
};

const mappingKeys: WarningSource = async ({ config: { LASTRO_ORDERS_MAPPING: file } }) => {
  if (file === undefined) {
    return [];
  }

  const warnings = mappingWarnings(await readMapping(file));
  return warnings.map((notice) => ({ file, notice }));
};

const adapters: WarningSource = async ({ config }) =>
  (await import('../partners/partners.ts')).adapterWarnings(config);

/** A data worker runs no adapter, and lacks the settings that say who has the areas. */
export const deskWarnings = ({ WORKER_ROLE: role }: Config): WarningSource[] => [
  connectionFields,
  replacedSettings,
  mappingKeys,
  ...(role === 'data' ? [] : [webhookAreas, adapters]),
];
