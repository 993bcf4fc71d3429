/** The model monitoring reports as a SQL relation, without those whose champion has since been replaced or retired. */
export const currentReports = `(SELECT * FROM model_reports m WHERE EXISTS (
  SELECT FROM model_roles r WHERE (r.model, r.number) = (m.model, m.number) AND role = 'champion' AND upper_inf(during)))`;
