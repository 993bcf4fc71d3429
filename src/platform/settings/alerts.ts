import { z } from 'zod';
import { type Topic, url } from '../setting-schemas.ts';

export const alertsTopic = {
  title: 'Alerts and tracing',
  settings: {
    ALERT_RULES: {
      about:
        'File of alert rules in Prometheus format, or `off` if your Prometheus evaluates them. Default: the built-in `monitoring/rules.yml`.',
      schema: z.string().optional(),
    },
    ALERT_ROUTES: {
      about:
        'File that routes alerts to receivers; see `docs/operations/monitoring.md`. Default: the built-in `monitoring/routes.yml` if the sandbox receives all mail; otherwise alerts appear only in the log and in `lastro alerts`.',
      schema: z.string().optional(),
    },
    ALERT_RUNBOOK_URL: {
      about:
        'Where the person on call reads the pages of `docs/runbooks/`, with `{name}` for the file name without `.md`: `https://wiki.bank.example/lastro/{name}`. Notifications then link there. Default: they give the path.',
      schema: url('http', 'https')
        .refine((text) => text.includes('{name}'), 'expected a URL with {name} in it')
        .optional(),
    },
    ALERT_ACTIONS: {
      about:
        'Comma-separated automatic actions that alert rules may trigger: `redrive` dead jobs, `retry` a failed run, `block` for an hour an address that sends rejected tokens, `restart` or `scale` an ECS service. `off` disables all.',
      schema: z
        .string()
        .regex(
          /^(?:off|(?:redrive|retry|block|restart|scale)(?:,(?:redrive|retry|block|restart|scale))*)$/,
          'expected off, or a comma-separated list of redrive,retry,block,restart,scale',
        )
        .default('redrive,retry')
        .transform((text) => text.split(',')),
    },
    ALERT_ECS_SERVICES: {
      about:
        'ECS cluster and service names for `restart` and `scale`: `desk/lastro-{service}`, with `api`, `worker` or `data-worker` as the service.',
      schema: z
        .string()
        .regex(
          /^[\w-]+\/[\w-]*\{service\}[\w-]*$/,
          'expected a cluster and names such as desk/lastro-{service}',
        )
        .optional(),
    },
    ALERT_WAF_IP_SET: {
      about:
        'ARN of an AWS WAF IP set to which blocked addresses are written. Lastro replaces the whole set, so nothing else may write to it.',
      schema: z
        .string()
        .regex(
          /^arn:[\w-]+:wafv2:[\w-]+:\d+:(?:regional|global)\/ipset\/[\w-]+\/[\w-]+$/,
          'expected an ARN such as arn:aws:wafv2:sa-east-1:123456789012:regional/ipset/blocked/0b1c-…',
        )
        .optional(),
    },
    SERVICENOW_URL: {
      about: 'ServiceNow instance in which a failed run opens an incident.',
      schema: url('http', 'https').optional(),
    },
    SERVICENOW_TOKEN: { about: 'Bearer token for ServiceNow.', schema: z.string().optional(), secret: true },
    OTEL_EXPORTER_OTLP_ENDPOINT: {
      about: 'OpenTelemetry collector (OTLP over HTTP). If unset, tracing is off.',
      schema: url('http', 'https').optional(),
    },
  },
} as const satisfies Topic;
