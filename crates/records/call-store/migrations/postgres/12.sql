-- The node that deletes old rows, so that the others need not. `limits` are its settings, and `holder` is its origin.
CREATE TABLE IF NOT EXISTS sweep_leases (limits TEXT PRIMARY KEY, holder BIGINT NOT NULL, renewed_ms BIGINT NOT NULL);

-- PostgreSQL's own sum of BIGINT is a NUMERIC, which takes twice as long for the thousands of groups of a month's statistics.
CREATE OR REPLACE AGGREGATE sum_bigint(BIGINT) (SFUNC = int8pl, STYPE = BIGINT, COMBINEFUNC = int8pl, PARALLEL = SAFE);
