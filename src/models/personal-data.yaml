# The format is in src/platform/privacy/catalogue.ts.
- name: models
  purpose: Decide applications for credit, and review these decisions
  people: Applicants, by the opaque id of the `customer`, or a CPF in the application's id, variables or review
  ground: Credit protection (LGPD, art. 7, X; art. 20)
  retention: The retention period of the model's decisions
  pt:
    name: Decisões de crédito
    purpose: Decidir propostas de crédito e revisar essas decisões
    people: Proponentes
    ground: Proteção do crédito (LGPD, art. 7º, X; art. 20)
    retention: O prazo de guarda das evidências da área
  tables:
    decisoes_credito:
      kept: proposta_id variaveis cliente_id pessoa_id
      personId: pessoa_id
      plain: decisao_id modelo area_id decisao requisicao snapshots outros_campos
    revisoes_decisao: { kept: pedida_por pedido respondida_por resposta, text: pedido resposta, plain: decisao_id resultado }
    model_versions:
      kept: declaration trained_by
      plain: model version_id area_id artefact snapshots evaluation objections comparison_objections run_id
    model_roles: { kept: given_by reason, text: reason, plain: model role overruled overruled_details }
    model_comparisons: { plain: model result }
    model_reports: { plain: model report retrain }
    model_cut_offs: { kept: changed_by reason, text: reason, plain: model }
    model_change_requests: { kept: requested_by reason, text: reason, plain: model change overruled overruled_details }
    model_training_keys: { erased: key_hashes, plain: model snapshots }
    model_validations: { plain: model counts }
