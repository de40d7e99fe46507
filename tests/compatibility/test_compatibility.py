"""No field of LiveKit's protocol is ignored silently. `run` starts these tests."""
import copy
import os
import unittest
from pathlib import Path

from google.protobuf.descriptor_pb2 import FieldDescriptorProto

import schema
import table
from compare import Comparison

ROOT = Path(__file__).parents[2]
TANDEM = schema.of_protos(ROOT / "proto")
NPM = schema.of_npm(os.environ["NPM_FOLDER"])
GO = schema.of_go_module(Path(os.environ["GO_PROTOS"]))


def problems(descriptors, rows=None):
    livekit = schema.union(schema.union(NPM, GO), schema.of_descriptors(descriptors))
    return Comparison(livekit, TANDEM, rows or table.read()).problems()


class Current(unittest.TestCase):
    def test_every_member_is_explained_and_matches(self):
        found = problems(schema.python_descriptors())
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_page_is_current(self):
        is_current = (ROOT / "docs/reference/compatibility.md").read_text() == table.markdown(table.read())
        self.assertTrue(is_current, "docs/reference/compatibility.md is outdated: run `tests/compatibility/run --write`")


class Changes(unittest.TestCase):
    """Each change of LiveKit's descriptors or of the table must be noticed."""

    def setUp(self):
        self.descriptors = schema.python_descriptors()
        self.table = table.read()
        self.before = problems(self.descriptors)

    def find(self, kind, name):
        return next(one for file in self.descriptors for one in getattr(file, kind) if one.name == name)

    def field(self, message, name):
        return next(one for one in self.find("message_type", message).field if one.name == name)

    def add_field(self, message, number=900):
        self.find("message_type", message).field.add(name="novel", number=number, type=FieldDescriptorProto.TYPE_BOOL)

    def assert_noticed(self, text):
        found = [one for one in problems(self.descriptors, self.table) if one not in self.before]
        self.assertTrue(any(text in one for one in found), found)

    def test_new_fields(self):
        for message in ["CreateSIPParticipantRequest", "SIPCodec", "JobState", "SignalRequest", "WebhookEvent"]:
            self.add_field(message)
            self.assert_noticed(f"{message}.novel has no row")

    def test_new_enum_value(self):
        self.find("enum_type", "SIPTransport").value.add(name="NOVEL", number=900)
        self.assert_noticed("SIPTransport.NOVEL has no row")

    def test_new_method(self):
        methods = self.find("service", "RoomService").method
        methods.append(copy.deepcopy(methods[0]))
        methods[-1].name = "Novel"
        self.assert_noticed("RoomService.Novel has no row")

    def test_new_field_with_a_number_of_tandem(self):
        self.add_field("SIPMediaConfig", number=1000)
        self.assert_noticed("`bool inband_dtmf = 1000` in proto/livekit, and `bool novel = 1000`")

    def test_other_name(self):
        self.field("SIPCodec", "rate").name = "clock"
        self.assert_noticed("`uint32 clock = 2` in LiveKit")

    def test_other_number(self):
        self.field("SIPCodec", "rate").number = 900
        self.assert_noticed("`uint32 rate = 900` in LiveKit")

    def test_other_type(self):
        self.field("AddTrackRequest", "width").type = FieldDescriptorProto.TYPE_STRING
        self.assert_noticed("`string width = 4` in LiveKit")

    def test_other_label(self):
        self.field("SIPCodec", "rate").label = FieldDescriptorProto.LABEL_REPEATED
        self.assert_noticed("`repeated uint32 rate = 2` in LiveKit")

    def test_used_field_without_declaration(self):
        self.add_field("SIPCodec")
        self.table.rows.append(table.Row("sip", "SIPCodec", ["novel"], "used"))
        self.assert_noticed("SIPCodec.novel is used, but proto/livekit does not declare it")

    def test_row_without_reason(self):
        self.add_field("SIPCodec")
        self.table.rows.append(table.Row("sip", "SIPCodec", ["novel"], "listed"))
        self.assert_noticed("SIPCodec has a row without an explanation")

    def test_row_without_field(self):
        self.table.rows.append(table.Row("sip", "SIPCodec", ["novel"], "listed", "A reason"))
        self.assert_noticed("SIPCodec.novel does not exist")
