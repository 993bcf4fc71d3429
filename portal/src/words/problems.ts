import type { ApiProblem } from '../api/problem.ts';

type Words = { title: string; advice?: string };

const byType: Record<string, Words> = {
  'validation-failed': { title: 'Um valor informado não foi aceito' },
  'malformed-body': { title: 'O pedido não pôde ser lido' },
  'malformed-request': { title: 'O pedido não pôde ser lido' },
  'request-timeout': {
    title: 'O pedido demorou demais para chegar',
    advice: 'Confira a conexão e tente de novo.',
  },
  'headers-too-large': { title: 'O pedido é grande demais' },
  'body-too-large': { title: 'O pedido é grande demais' },
  'invalid-cursor': { title: 'Esta página da lista não existe mais', advice: 'Volte ao início da lista.' },
  unauthenticated: { title: 'Sua sessão expirou', advice: 'Entre de novo para continuar.' },
  forbidden: {
    title: 'Você não tem permissão para isto',
    advice: 'Se deveria ter, peça o acesso a quem cuida dos perfis da sua área.',
  },
  'second-person-required': {
    title: 'Outra pessoa precisa revisar esta ordem',
    advice: 'Quem criou a ordem, enviou o arquivo ou registrou a assinatura não pode fazer esta revisão.',
  },
  'not-found': { title: 'Não encontrado' },
  conflict: {
    title: 'A situação mudou enquanto você olhava',
    advice: 'Recarregue para ver como está agora.',
  },
  'request-in-progress': {
    title: 'Este pedido ainda está sendo processado',
    advice: 'Espere alguns segundos e tente de novo: nada será feito duas vezes.',
  },
  'idempotency-key-reused': {
    title: 'Este pedido já foi enviado com outro conteúdo',
    advice: 'Envie de novo.',
  },
  'query-invalid': { title: 'A consulta tem um erro, ou pede o que você não pode ver' },
  'too-much-work': { title: 'O pedido exige trabalho demais', advice: 'Peça menos de cada vez.' },
  'order-archived': { title: 'Esta ordem está arquivada' },
  'rate-limited': { title: 'Pedidos demais em pouco tempo', advice: 'Espere um minuto e tente de novo.' },
  'report-limit': {
    title: 'O limite de relatórios foi alcançado',
    advice: 'Espere os que estão em andamento terminarem, ou tente de novo amanhã.',
  },
  'report-not-ready': { title: 'O relatório ainda não tem arquivo' },
  'report-expired': {
    title: 'O arquivo deste relatório expirou',
    advice: 'Arquivos são guardados só por alguns dias. Peça o relatório de novo.',
  },
  'partner-unavailable': {
    title: 'Um sistema parceiro não respondeu',
    advice:
      'Nada foi gravado. Tente de novo em instantes: é uma falha técnica, não uma resposta sobre a ordem.',
  },
  unavailable: { title: 'O Lastro está indisponível', advice: 'Tente de novo em instantes.' },
  internal: { title: 'Algo falhou no Lastro', advice: 'A falha foi registrada.' },
  'no-answer': {
    title: 'Sem resposta do Lastro',
    advice: 'Confira a conexão e tente de novo. O que você preencheu continua aqui.',
  },
  page: { title: 'Algo falhou nesta página', advice: 'Recarregue e tente de novo.' },
};

/**
 * Portuguese messages by the API error's `reason` code. A specific cause is shown only if the API states it.
 */
const byReason: Record<string, Words> = {
  already_decided: { title: 'A ordem já foi decidida', advice: 'Uma ordem com quórum pode ser retirada.' },
  not_decided: { title: 'A ordem não tem decisão' },
  no_quorum: { title: 'A ordem não tem quórum' },
  signed: { title: 'A ordem já foi assinada' },
  not_tracked: { title: 'As assinaturas desta ordem não são acompanhadas pelo Lastro' },
  withdrawn: { title: 'A ordem foi retirada' },
  expired: { title: 'O prazo para assinar terminou' },
  needs_review: { title: 'A nova decisão precisa de revisão: retire a ordem e refaça-a' },
  nobody_to_notify: { title: 'Não há quem avisar na empresa' },
  notifications_disabled: { title: 'Esta área avisa os signatários por conta própria' },
  unconfirmed_mandate: {
    title: 'Um cadastro precisa ser confirmado após uma restauração',
    advice:
      'Nada foi gravado. Peça a quem administra o Lastro que lance de novo a alteração perdida ou confirme o cadastro.',
  },
  query_in_dashboard: {
    title: 'Esta consulta está em um painel seu',
    advice: 'Retire o quadro dela antes de excluí-la.',
  },
  cpf_shared: {
    title: 'Um CPF no SQL, no nome ou na descrição não pode ser compartilhado',
    advice:
      'Nada foi gravado. Retire o CPF ou, no SQL, troque-o por um parâmetro de texto, como $cpf. Para mantê-lo, não compartilhe a consulta nem um painel que a mostre.',
  },
  panel_unavailable: {
    title: 'O painel está vazio, ou tem um quadro indisponível',
    advice: 'Quem fez o painel pode retirar o quadro.',
  },
  id_taken: {
    title: 'Um id do arquivo é de outra pessoa',
    advice: 'Troque os ids no arquivo para importar uma cópia.',
  },
  outdated_version: {
    title: 'Isto foi alterado em outra janela',
    advice: 'Nada foi gravado. A página mostra agora a versão atual: confira, e repita a sua alteração.',
  },
  too_many: {
    title: 'Você chegou ao limite de itens salvos',
    advice: 'Exclua um dos seus, e tente de novo.',
  },
  alert_taken: { title: 'Outra pessoa assumiu este alerta enquanto você olhava' },
  alert_resolved: { title: 'Este alerta já foi resolvido' },
  shared_reference: {
    title: 'Este número de pedido foi usado para mais de uma pessoa',
    advice: 'Informe o CPF do titular.',
  },
  no_deadline: { title: 'Esta ordem não tem prazo correndo' },
  notified_recently: { title: 'Já houve um aviso há menos de 10 minutos' },
};

/** Returns the Portuguese title and advice for an API error. */
export const problemWords = ({
  type,
  status,
  reason,
}: Pick<ApiProblem, 'type' | 'status'> & Partial<Pick<ApiProblem, 'reason'>>): Words => {
  const known = byReason[reason ?? ''] ?? byType[type];
  if (known) return known;
  if (status >= 500) return { title: 'O Lastro está indisponível', advice: 'Tente de novo em instantes.' };
  return { title: 'O pedido não foi aceito' };
};
