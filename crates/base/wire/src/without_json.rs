//! Lets messages between nodes be in the API's table of methods, which asks for a JSON form. Nodes only send protobuf.

use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};

use crate::internal::{
    CopyAuditReply, CopyAuditRequest, FindRecordingsReply, FindRecordingsRequest, RecordAuditReply,
    RecordAuditRequest, RecordedCalls, RecordingIds,
};

const REFUSAL: &str = "this message has no JSON form: use protobuf";

macro_rules! refuse_json {
    ($($message:ty),+) => {$(
        impl Serialize for $message {
            fn serialize<S: Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
                Err(ser::Error::custom(REFUSAL))
            }
        }

        impl<'de> Deserialize<'de> for $message {
            fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
                Err(de::Error::custom(REFUSAL))
            }
        }
    )+};
}

refuse_json!(
    CopyAuditReply,
    CopyAuditRequest,
    FindRecordingsReply,
    FindRecordingsRequest,
    RecordAuditReply,
    RecordAuditRequest,
    RecordedCalls,
    RecordingIds
);
