-- The `voices` of each entry in `recordings`: the ids and the parties of the further calls in its file.
CREATE TABLE recording_voices (id TEXT NOT NULL, voice TEXT NOT NULL, PRIMARY KEY (id, voice));
CREATE INDEX recording_voices_voice ON recording_voices (voice);
CREATE TRIGGER recordings_voices AFTER DELETE ON recordings BEGIN DELETE FROM recording_voices WHERE id = OLD.id; END;
