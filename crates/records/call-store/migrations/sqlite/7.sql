-- The failed calls, by whose failure they are.
ALTER TABLE stats ADD COLUMN caller_failures BIGINT NOT NULL DEFAULT 0;
ALTER TABLE stats ADD COLUMN carrier_failures BIGINT NOT NULL DEFAULT 0;
ALTER TABLE stats ADD COLUMN application_failures BIGINT NOT NULL DEFAULT 0;
ALTER TABLE stats ADD COLUMN node_failures BIGINT NOT NULL DEFAULT 0;
