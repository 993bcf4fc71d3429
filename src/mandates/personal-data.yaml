# The format is in src/platform/privacy/catalogue.ts.
- name: mandates
  purpose: Record who represents each company, and with which powers
  people: Officers, attorneys, guarantors and spouses, by CPF in a record, its versions and proposed changes
  ground: Legal obligation and the performance of a contract (LGPD, art. 7, II and V)
  retention: While the person is in office; superseded versions for MANDATES_RETENTION_DAYS
  pt:
    name: Cadastro de poderes
    purpose: Registrar quem representa cada empresa, e com quais poderes
    people: Administradores, procuradores, garantidores e cônjuges
    ground: Obrigação legal e execução de contrato (LGPD, art. 7º, II e V)
    retention: Enquanto durar o mandato; versões substituídas por MANDATES_RETENTION_DAYS
  tables:
    mandatos: { erased: chave nome palavras, plain: tipo hash_sha256 }
    versoes_mandato: { identityIn: conteudo, erased: chave conteudo, redacted: motivo, kept: autor aprovador, plain: tipo alteracao_id documento }
    pessoas_mandato: { identity: documento nome email, erased: documento chave nome email telefone palavras, plain: tipo papeis }
    alteracoes_mandato:
      erased: registros chaves
      redacted: motivo justificativa form
      kept: autor decidida_por owner contributors
      plain: alteracao_id situacao documento resubmits
    documentos_mandato: { erased: parte nome, kept: enviado_por, plain: hash_sha256 tipo_midia }
    unconfirmed_mandates: { erased: chave, plain: tipo hash_sha256 }
    lost_subject_keys: { plain: inner_pad outer_pad }
    mandate_work_items: { plain: list cnpj kind ref }
    analysed_releases: { plain: release }
    mandate_analyses: { plain: cnpj }
    mandate_drafts:
      deleted: name page
      redacted: title content
      work: { kind: "'draft'", id: name, owner: owner, json: content }
      kept: owner
    mandate_subscriptions: { deleted: email, kept: client_id subject rights }
    documentos_a_remover: { plain: hash_sha256 }
    released_files: { plain: sha256 person_id }
    respostas_revisao:
      erased: parte acerto documento contrato_id
      kept: revisor revogada_por teto_aprovado_por
      plain: resposta_id revisao_id envelope_id area_id poder
  store:
    - prefix: mandates/documents/
      about: Uploaded documents. A person's own, and those that only their entries and powers of attorney cite, are deleted a day after the erasure. An order's signed papers are deleted a day after the order.
      erasure: erased
