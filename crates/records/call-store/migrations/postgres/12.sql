-- The node that deletes old rows, so that the others need not. `limits` are its settings, and `holder` is its origin.
CREATE TABLE IF NOT EXISTS sweep_leases (limits TEXT PRIMARY KEY, holder BIGINT NOT NULL, renewed_ms BIGINT NOT NULL);
