export const tutorial = 'docs/start/tutorial.md';

/** The guides whose first example runs beside `lastro up`. */
export const guides = Object.entries({
  start: 'installation sandbox',
  desk: 'amendments archive consorcio customer-codes data-subjects departures desk-api desk-archive doubts erasure individuals integrating legal-holds mandates orders quorum quorum-certificate reports retention terminal two-people',
  data: 'access changes consolidate correcting dashboards features incremental lake ledger load migrate models pipelines pipelines-http quarantine queries recipes sql transforms',
  operations: 'connections identity monitoring own-scheduler recovery schedules upgrading',
  reference: 'library',
}).flatMap(([folder, names]) => names.split(' ').map((name) => `docs/${folder}/${name}.md`));

/** The guides of the data systems that the README lists first. The tutorial covers the desk. */
export const mainGuides = guides.filter((page) =>
  /\/(archive|consolidate|pipelines|migrate)\.md$/.test(page),
);
