# The format is in src/platform/privacy/catalogue.ts.
- name: orders
  purpose: Decide who may sign an order, ask them to sign, and prove the decision later
  people: Requesters, guarantors, their spouses and companies' representatives, by CPF anywhere in an order or its evidence
  ground: Legal obligation and the exercise of rights (LGPD, art. 7, II and VI; art. 16, I)
  retention: The area's evidence retention period; cancelled and abandoned orders can be erased at once
  pt:
    name: Ordens de assinatura
    purpose: Decidir quem pode assinar uma ordem, pedir as assinaturas e comprovar a decisão
    people: Requisitantes, garantidores, seus cônjuges e representantes de empresas
    ground: Obrigação legal e exercício regular de direitos (LGPD, art. 7º, II e VI; art. 16, I)
    retention: O prazo de guarda da área; ordens canceladas ou abandonadas podem ser eliminadas de imediato
  tables:
    envelopes:
      order: envelope_id
      erased: requisitante_id contrato_id pedido criado_por atualizado_por suspensao decisao_suspensa
      plain: envelope_id area_id status_envelope plataforma_id meio_assinatura_id poder tipo_requisitante motivo_falha
        motivo_espera parceiro_esperado parametros desfecho_assinatura versao_decisao
    partes:
      order: envelope_id
      identity: documento nome
      erased: documento nome entrada saida conferencia
      plain: envelope_id papel tipo_pessoa veredito motivo_falha certificado
    participantes:
      order: envelope_id
      identity: documento nome email
      erased: documento nome email telefone reminded_address_hash reservation_texts
      plain: envelope_id pessoa_id
    former_signers:
      order: envelope_id
      identity: documento nome
      erased: documento nome
      plain: envelope_id pessoa_id
    assinaturas:
      order: envelope_id
      identity: documento nome
      erased: documento nome referencia motivo_recusa informada_por
      plain: envelope_id pessoa_id papel_sha256
    papeis_assinados: { order: envelope_id, erased: nome enviado_por, plain: envelope_id hash_sha256 tipo_midia }
    documentos_assinados: { order: envelope_id, erased: verificacao confirmado_por aceites recusa, plain: envelope_id hash_sha256 }
    outras_decisoes:
      order: envelope_id
      erased: documentos entrada saida
      plain: envelope_id veredito certificado signatarios
    evidencias: { order: envelope_id, erased: consulta endereco corpo, plain: envelope_id parceiro hash_sha256 }
    revisoes: { order: envelope_id, erased: autor motivo evidencia acertos documento, plain: revisao_id envelope_id }
    review_owners: { kept: owner, plain: envelope_id }
    order_authorisations: { plain: envelope_id sha256 }
    eventos_envelope: { order: envelope_id, erased: autor detalhe, plain: envelope_id tipo_evento }
    usos_de_limite: { order: envelope_id, erased: empresa, plain: envelope_id pessoa_id poder outro_poder poderes canal produto }
    mensagens: { order: envelope_id, erased: corpo, plain: mensagem_id area_id envelope_id tipo }
    approval_uses: { kept: company contract_id, plain: envelope_id fact power }
    review_subjects: { plain: envelope_id subjects }
    lost_limit_uses: { kept: empresa, plain: envelope_id pessoa_id poder outro_poder poderes canal produto }
    reconferencias: { plain: envelope_id }
    versions_before_orders: { plain: envelope_id }
    mudancas_a_propagar: { expires: documento, expiresAfter: the open orders are checked again }
    notificacoes:
      order: envelope_id
      erased: address_hash
      plain: envelope_id destinatario modelo notificacao_id canal situacao
    area_webhooks: { plain: area_id url }
    entregas_area: { redacted: ultimo_erro, kept: destino, plain: mensagem_id canal status_entrega }
    entregas: { redacted: ultimo_erro, kept: destino, plain: mensagem_id canal status_entrega }
    chaves_idempotencia: { expires: cliente_id chave resposta, expiresAfter: a day, plain: hash_corpo local_http }
    mudancas_parceiros: { expires: documento, expiresAfter: 90 days, plain: parceiro }
    empresas: { kept: nome palavras, plain: cnpj }
    areas: { plain: area_id sigla_area centro_custo nome_area }
    plataformas: { plain: plataforma_id nome_plataforma tipo_plataforma }
    meios_assinatura: { plain: meio_assinatura_id tipo_assinatura }
    status_envelope: { plain: status_envelope descricao_status }
  store:
    - { prefix: messages/, about: Bodies of messages that are too large for SQS, erasure: erased }

- name: feedback
  purpose: Improve the portal
  people: Users of the portal, by subject id, and whoever they write about
  ground: Legitimate interest (LGPD, art. 7, IX)
  retention: No limit
  pt:
    name: Opiniões sobre o portal
    purpose: Melhorar o portal
    people: Usuários do portal e pessoas que eles citem
    ground: Legítimo interesse (LGPD, art. 7º, IX)
    retention: Sem prazo
  tables:
    opinioes: { redacted: quem pagina assunto texto, plain: opiniao_id }
