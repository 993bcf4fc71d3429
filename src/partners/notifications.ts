import { z } from 'zod';
import type { Channel } from './channel.ts';
import type { Arrival, Call, Notification, PartnerResult } from './contract.ts';

const notificationSchema = z
  .object({ notificacao_id: z.string().min(1), canal: z.string().nullish() })
  .transform(({ notificacao_id, canal }) => ({ id: notificacao_id, channel: canal ?? null }));

const arrivalsSchema = z.object({
  notificacoes: z.array(
    z.object({
      notificacao_id: z.string(),
      // Treat an unknown status as still in transit, so that it does not invalidate the statuses of the other
      // messages.
      situacao: z.enum(['enviada', 'entregue', 'devolvida']).catch('enviada'),
      canal: z.string().nullish(),
      em: z.iso.datetime({ offset: true }),
    }),
  ),
});

/**
 * Requests one message to one participant. It is safe to retry after a lost response: the partner stores the
 * idempotency key and returns the first message's id.
 */
export const requestNotification = (
  channel: Channel,
  { idempotencyKey, orderKey, areaId, template, recipient, reason, message }: Notification,
  call: Call,
): Promise<PartnerResult<{ id: string; channel: string | null }>> =>
  channel.ask(
    'send',
    {
      method: 'POST',
      path: '/notificacoes/v1/notificacoes',
      idempotencyKey,
      body: {
        ordem_id: orderKey,
        area_id: areaId,
        modelo: template,
        motivo: reason,
        mensagem: message && { assunto: message.subject, texto: message.text },
        destinatario: {
          cpf: recipient.document,
          nome: recipient.name,
          email: recipient.email,
          telefone: recipient.phone,
        },
      },
    },
    call,
    ({ json }) => notificationSchema.parse(json),
  );

/** Fetches the delivery status of messages. Those still in transit are omitted. */
export const fetchArrivals = (
  channel: Channel,
  ids: readonly string[],
  call: Call,
): Promise<PartnerResult<Arrival[]>> =>
  channel.ask(
    'arrivals',
    { method: 'POST', path: '/notificacoes/v1/consultas', body: { notificacoes: ids } },
    call,
    ({ json }) =>
      arrivalsSchema
        .parse(json)
        .notificacoes.filter(({ situacao }) => situacao !== 'enviada')
        .map(({ notificacao_id, situacao, canal, em }) => ({
          id: notificacao_id,
          arrived: situacao === 'entregue',
          channel: canal ?? null,
          at: em,
        })),
  );
