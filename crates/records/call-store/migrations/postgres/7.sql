-- The last batch of each node's replay log that this database has. A lower number than the node's shows a failover or a restore.
-- `lost_until_ns` is set if the node could not write everything again: records from before that time are missing.
-- Restoring a dump from before this migration leaves the table behind, with checkpoints that are too new.
DROP TABLE IF EXISTS checkpoints;
CREATE TABLE checkpoints (
    log_id BIGINT PRIMARY KEY,
    batch BIGINT NOT NULL,
    lost_until_ns BIGINT NOT NULL DEFAULT 0
);
