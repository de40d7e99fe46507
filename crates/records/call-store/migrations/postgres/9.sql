-- Restoring a dump from before this migration leaves these behind.
DROP TABLE IF EXISTS feed, feed_state, feed_expired, feed_backfill;
DROP FUNCTION IF EXISTS feed_add, feed_assign_positions CASCADE;

-- The feed of ended calls: one row for each record or tombstone. Its position is 0 until a reader assigns one.
CREATE TABLE feed (
    position BIGINT NOT NULL DEFAULT 0,
    started_ns BIGINT NOT NULL,
    call_id TEXT COLLATE "C" NOT NULL,
    project TEXT COLLATE "C" NOT NULL,
    ended_ns BIGINT NOT NULL,
    is_replacement BIGINT NOT NULL DEFAULT 0,
    PRIMARY KEY (started_ns, call_id)
);
CREATE INDEX feed_position ON feed (position, started_ns);
CREATE INDEX feed_project ON feed (project, position, started_ns);

-- One row: a random number that names this feed in cursors, and the last position that was assigned.
CREATE TABLE feed_state (id BIGINT PRIMARY KEY, head BIGINT NOT NULL);
INSERT INTO feed_state VALUES (random() * 2 ^ 62, 0);

CREATE FUNCTION feed_add() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    ended BIGINT := 0;
BEGIN
    IF TG_TABLE_NAME = 'calls' THEN
        ended := NEW.ended_ns;
    END IF;
    INSERT INTO feed (started_ns, call_id, project, ended_ns) VALUES (
        NEW.started_ns, NEW.call_id, CASE WHEN substr(NEW.call_id, 1, 5) = 'SCL_O' THEN 'p-' || substr(NEW.call_id, 6, 4) ELSE '' END, ended
    ) ON CONFLICT (started_ns, call_id) DO UPDATE SET position = 0, ended_ns = ended, is_replacement = 1;
    RETURN NULL;
END $$;

-- Triggers also see the rows that nodes with an older release write.
CREATE TRIGGER calls_feed AFTER INSERT ON calls FOR EACH ROW EXECUTE FUNCTION feed_add();
CREATE TRIGGER refused_calls_feed AFTER INSERT ON refused_calls FOR EACH ROW EXECUTE FUNCTION feed_add();
CREATE TRIGGER erased_calls_feed AFTER INSERT ON erased_calls FOR EACH ROW EXECUTE FUNCTION feed_add();

-- Gives positions to committed rows of one project, or of all for NULL. The lock on `feed_state` makes positions visible
-- in their order. Writers never take it. Each call is planned anew, because the project decides which index fits.
CREATE FUNCTION feed_assign_positions(wanted_project TEXT, max_rows BIGINT) RETURNS void LANGUAGE plpgsql
SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    base BIGINT;
    assigned BIGINT;
BEGIN
    SELECT greatest(head, CAST(extract(epoch FROM clock_timestamp()) * 1000000 AS BIGINT)) INTO base FROM feed_state FOR UPDATE;
    WITH waiting AS (
        SELECT started_ns, call_id FROM feed WHERE position = 0 AND (wanted_project IS NULL OR project = wanted_project)
        ORDER BY started_ns LIMIT max_rows FOR UPDATE SKIP LOCKED
    ), numbered AS (
        SELECT started_ns, call_id, row_number() OVER (ORDER BY started_ns) AS number FROM waiting
    )
    UPDATE feed SET position = base + number FROM numbered
    WHERE feed.started_ns = numbered.started_ns AND feed.call_id = numbered.call_id;
    GET DIAGNOSTICS assigned = ROW_COUNT;
    UPDATE feed_state SET head = base + assigned WHERE assigned > 0;
END $$;

-- The greatest position and the latest end among each project's calls that the retention has deleted.
CREATE TABLE feed_expired (project TEXT PRIMARY KEY, position BIGINT NOT NULL, ended_ns BIGINT NOT NULL);

-- The tables with rows from before this migration, and the start from which `feed` still lacks them. Nodes add them in
-- small steps, because one statement could take minutes.
CREATE TABLE feed_backfill (name TEXT PRIMARY KEY, started_ns BIGINT NOT NULL);
INSERT INTO feed_backfill SELECT 'calls', 0 WHERE EXISTS (SELECT 1 FROM calls);
INSERT INTO feed_backfill SELECT 'refused_calls', 0 WHERE EXISTS (SELECT 1 FROM refused_calls);
INSERT INTO feed_backfill SELECT 'erased_calls', 0 WHERE EXISTS (SELECT 1 FROM erased_calls);
