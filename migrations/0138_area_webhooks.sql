-- The areas' webhooks, as the delivering worker has them. Other processes read them to plan their messages' deliveries.
CREATE TABLE area_webhooks (
  area_id text PRIMARY KEY,
  url text NOT NULL
);
