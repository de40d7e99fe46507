-- Calls that another process has continued, and answered calls that the failure of a node has cut off.
ALTER TABLE stats ADD COLUMN IF NOT EXISTS moved_calls BIGINT NOT NULL DEFAULT 0;
ALTER TABLE stats ADD COLUMN IF NOT EXISTS lost_calls BIGINT NOT NULL DEFAULT 0;

-- The reason codes of a call's notices, each between spaces.
ALTER TABLE calls ADD COLUMN IF NOT EXISTS notices TEXT;
ALTER TABLE refused_calls ADD COLUMN IF NOT EXISTS notices TEXT;

-- The latest start among each project's records that were deleted for lack of space.
CREATE TABLE IF NOT EXISTS evictions (project TEXT PRIMARY KEY, started_ns BIGINT NOT NULL);
