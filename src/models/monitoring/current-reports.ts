/**
 * The model monitoring reports as a SQL relation, without those that measured a champion which has since been
 * replaced.
 */
export const currentReports = `(SELECT * FROM model_reports m WHERE NOT EXISTS (
  SELECT FROM model_roles r WHERE r.model = m.model AND role = 'champion' AND upper_inf(during) AND r.number <> m.number))`;
