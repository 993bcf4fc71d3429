# The format is in src/platform/privacy/catalogue.ts.
- name: privacy
  purpose: Keep disputed records, and prove each erasure
  people: People under a legal hold, by CPF until it is lifted; erased people and former customers, by opaque id
  ground: Legal obligation and the exercise of rights (LGPD, art. 7, II and VI; art. 6, X)
  retention: No limit; a hold's CPF until the hold is lifted
  pt:
    name: Guardas legais e comprovantes
    purpose: Preservar registros em litígio e comprovar cada eliminação
    people: Pessoas sob guarda legal; pessoas eliminadas e ex-clientes, por pseudônimo
    ground: Obrigação legal e exercício regular de direitos (LGPD, art. 7º, II e VI; art. 6º, X)
    retention: Sem prazo; o CPF de uma guarda legal, até o fim dela
  tables:
    legal_holds:
      kept: subject client_ids placed_by
      redacted: reason
      busy: released_at IS NULL
      plain: hold_id kind person_ids archived_orders
    erasure_receipts: { kept: reference erased_by, plain: receipt_id person_ids hold_ids outcome }
    suppressions: { kept: reference ended_by, plain: suppression_id person_ids }
    erased_records: { plain: batch_id suppression_id place treatment hashes hashed_in }
    erasure_returns: { plain: return_id suppression_id place outcome deferrals }
    erased_codes: { plain: code_id suppression_id target hash ownership }
    screened_links: { plain: links_hash table_name }
    open_codes: { kept: code, plain: owner_id target }
    former_codes: { plain: owner_hash hash target }
    former_code_searches: { plain: table_uuid rules_hash snapshots }
