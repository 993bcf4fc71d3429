# The format is in src/platform/privacy/catalogue.ts.
- name: audit
  purpose: Prove who did what
  people: Staff and systems, by subject id. Others appear by opaque id, or in the free text beside a row.
  ground: Legal obligation (LGPD, art. 7, II; art. 37)
  retention: No limit; sealed rows cannot be changed
  pt:
    name: Trilha de auditoria
    purpose: Comprovar quem fez o quê
    people: Funcionários e sistemas; outras pessoas por pseudônimo ou em texto livre
    ground: Obrigação legal (LGPD, art. 7º, II; art. 37)
    retention: Sem prazo; os registros selados não podem ser alterados
  tables:
    trilha_auditoria: { kept: quem recurso detalhe, plain: acao area_id requisicao }
    textos_auditoria: { deleted: texto, resource: recurso, plain: hash_sha256 recurso }
    selos_auditoria: { plain: hash_lote hash_anterior selo }
    verificacoes_auditoria: { plain: falhas }
  store:
    - { prefix: audit/, about: Seals, erasure: plain }

- name: access
  purpose: Sign people in, and withdraw their rights
  people: Users, by subject id, and customers by the CPF in a withdrawal
  ground: Legal obligation (LGPD, art. 7, II; art. 46)
  retention: No limit; sessions for PORTAL_SESSION_HOURS
  pt:
    name: Controle de acesso
    purpose: Autenticar usuários e retirar seus direitos
    people: Usuários, e clientes citados em uma retirada de acesso
    ground: Obrigação legal (LGPD, art. 7º, II; art. 46)
    retention: Sem prazo; sessões por PORTAL_SESSION_HOURS
  tables:
    usuarios_portal: { kept: usuario_id nome, plain: staff_scopes staff_areas }
    sessoes_portal: { expires: usuario_id tokens_cifrados, expiresAfter: PORTAL_SESSION_HOURS, plain: sessao_id }
    known_callers: { kept: subject client_id, plain: name_hash }
    direitos_retirados:
      kept: cliente_id solicitante valor_direito motivo retirado_por devolvido_por
      plain: retirada_id tipo_direito
    segredos_instalacao: { plain: nome impressao }

- name: mail
  purpose: Send e-mails
  people: Recipients and whoever an e-mail names, by address, name or CPF
  ground: The performance of a contract (LGPD, art. 7, V)
  retention: 90 days
  pt:
    name: E-mails
    purpose: Enviar avisos por e-mail
    people: Destinatários e pessoas citadas em um e-mail
    ground: Execução de contrato (LGPD, art. 7º, V)
    retention: 90 dias
  tables:
    emails: { identity: documento destinatario, expires: documento destinatario assunto corpo ultimo_erro, plain: email_id status_envio }

- name: runs
  purpose: Run and resume loads, pipelines and other long work
  people: Whoever a file name, an argument or an error message happens to name
  ground: Legitimate interest (LGPD, art. 7, IX)
  retention: No limit
  pt:
    name: Execuções
    purpose: Executar e retomar cargas e outros trabalhos longos
    people: Pessoas citadas em um nome de arquivo, parâmetro ou mensagem de erro
    ground: Legítimo interesse (LGPD, art. 7º, IX)
    retention: Sem prazo
  tables:
    runs:
      redacted: source input details error log
      busy: state = 'running'
      kept: subject started_by cancelled_by
      plain: run_id kind trigger state lease progress counts
    run_tasks: { kept: result, plain: run_id lease_name input }
    intervals: { redacted: error, kept: output watermark, plain: pipeline source state run_id lease_name input_hash }
    interval_history: { redacted: detail, kept: output, plain: from_state to_state run_id }
    installation_parts: { plain: part }
    kept_out_windows: { plain: pipeline source }
    job_outcomes: { redacted: outcome }
    schedule_passes: { plain: queue key version }
    leases: { plain: name holder }

- name: journal
  purpose: Keep a restore from undoing erasures, holds and withdrawals
  people: Erased people, by a keyed hash of the CPF; the subjects of journalled changes
  ground: Legal obligation (LGPD, art. 7, II; art. 18, VI)
  retention: No limit
  pt:
    name: Diário de recuperação
    purpose: Impedir que uma restauração desfaça eliminações, guardas legais e retiradas de acesso
    people: Pessoas eliminadas, por pseudônimo, e pessoas citadas nas alterações registradas
    ground: Obrigação legal (LGPD, art. 7º, II; art. 18, VI)
    retention: Sem prazo
  tables:
    journal_entries: { kept: body, plain: kind segment_id }
    journal_segments: { plain: segment_id }
    recovery_state: { plain: journal_url accepted_restore }
    reconciliations: { redacted: result, plain: journal_head }
    epocas: { plain: servidor }
    lastro_migrations: { plain: name checksum }
  store:
    - { prefix: journal/, about: Encrypted segments, erasure: plain }
