-- The feed of ended calls: one row for each record or tombstone, in the order of their last changes.
CREATE TABLE feed (
    position INTEGER PRIMARY KEY AUTOINCREMENT,
    started_ns BIGINT NOT NULL,
    call_id TEXT NOT NULL,
    project TEXT NOT NULL,
    ended_ns BIGINT NOT NULL,
    is_replacement BIGINT NOT NULL DEFAULT 0,
    UNIQUE (started_ns, call_id)
);
CREATE INDEX feed_project ON feed (project);
INSERT INTO sqlite_sequence VALUES ('feed', 0);

-- One row: a random number that names this feed in cursors.
CREATE TABLE feed_state (id BIGINT NOT NULL);
INSERT INTO feed_state VALUES (random() & 0x7fffffffffffffff);

-- The greatest position and the latest end among each project's calls that the retention has deleted.
CREATE TABLE feed_expired (project TEXT PRIMARY KEY, position BIGINT NOT NULL, ended_ns BIGINT NOT NULL);

-- The tables with rows that an older release wrote, and the start from which `feed` still lacks them. Nodes add them in
-- small steps, because one statement could take minutes.
CREATE TABLE feed_backfill (name TEXT PRIMARY KEY, started_ns BIGINT NOT NULL);
