import { type Command, InvalidArgumentError, Option } from 'commander';
import type { RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { integerOption, positiveOption } from '../platform/cli/numbers.ts';
import type { Json, ListOptions, SilenceOptions } from './commands.ts';
import { alertTypes, severities } from './contract.ts';

const labels = (text: string, before: Record<string, string[]> = {}): Record<string, string[]> => {
  const [, name, value] = /^(\w+)=(.+)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError('expected label=value, such as partner=people.');
  return { ...before, [name]: [...(before[name] ?? []), value] };
};

const load = (): Promise<typeof import('./commands.ts')> => import('./commands.ts');

/** Registers the `lastro alerts` commands. */
export const register: RegisterCommands = (program, context) => {
  const alerts = program
    .command('alerts')
    .description('list alerts with their notifications and acknowledgements')
    .addHelpText(
      'after',
      `
Examples:
  lastro alerts list
  lastro alerts list --state all --severity critical --json
  lastro alerts acknowledge alr_01M…
  lastro alerts release alr_01M…
  lastro alerts silence --match name=PartnerAway --match partner=people --hours 2 --reason "Manutenção"
  lastro alerts silences
  lastro alerts unsilence sil_01M…
  lastro alerts undo act_01M…
  lastro alerts check
  lastro alerts test plantao`,
    );
  const add = (name: string, about: string, isDefault = false): Command =>
    alerts
      .command(name, { isDefault })
      .description(about)
      .option(...jsonOption);

  effect(add('list', 'list alerts, newest first', true), 'reads')
    .addOption(
      new Option('--state <state>', 'filter by state').choices(['open', 'resolved', 'all']).default('open'),
    )
    .addOption(new Option('--type <type>', 'filter by type').choices(alertTypes))
    .addOption(new Option('--severity <severity>', 'filter by severity').choices(severities))
    .option('--limit <n>', 'max number of alerts to list', integerOption(), 50)
    .action(async (options: ListOptions) => (await load()).listCommand(context, options));
  for (const [name, about, taken] of [
    ['acknowledge', 'acknowledge an alert, which stops its notifications until it resolves', true],
    ['release', 'remove your acknowledgement of an alert', false],
  ] as const)
    effect(add(name, about), 'writes')
      .argument('<alert>', 'alert id')
      .action(async (id: string, { json }: Json) =>
        (await load()).acknowledgeCommand(context, id, { json, taken }),
      );
  effect(add('silence', 'silence matching alerts for a period'), 'writes')
    .requiredOption('--match <label=value>', 'match alerts by name or any other label; repeatable', labels)
    .requiredOption('--hours <n>', 'duration of the silence', positiveOption)
    .requiredOption('--reason <text>', 'reason, recorded in the audit trail')
    .action(async (options: SilenceOptions) => (await load()).silenceCommand(context, options));
  effect(add('silences', 'list active silences'), 'reads').action(async (options: Json) =>
    (await load()).silencesCommand(context, options),
  );
  effect(add('unsilence', 'end a silence now'), 'writes-journal')
    .argument('<silence>', 'silence id')
    .action(async (id: string, options: Json) => (await load()).unsilenceCommand(context, id, options));
  effect(add('undo', 'undo an automatic action, such as blocking an IP address'), 'writes-journal')
    .argument('<action>', 'action id, from `lastro alerts list --json`')
    .action(async (id: string, options: Json) => (await load()).undoCommand(context, id, options));
  effect(add('check', 'validate the rule and route files, and show the current recipients'), 'reads').action(
    async (options: Json) => (await load()).checkCommand(context, options),
  );
  effect(add('test', 'send a test message to all addresses of a receiver'), 'operates', {
    createsDatabase: true,
  })
    .argument('<receiver>', 'receiver name in the routes file')
    .action(async (receiver: string, options: Json) =>
      (await load()).testCommand(context, receiver, options),
    );
};
