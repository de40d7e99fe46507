-- The `voices` of each entry in `recordings`: the ids and the parties of the further calls in its file.
-- The cascade also follows the deletions of nodes with an older release.
CREATE TABLE IF NOT EXISTS recording_voices (
    id TEXT COLLATE "C" NOT NULL REFERENCES recordings ON DELETE CASCADE,
    voice TEXT COLLATE "C" NOT NULL,
    PRIMARY KEY (id, voice)
);
CREATE INDEX IF NOT EXISTS recording_voices_voice ON recording_voices (voice);
