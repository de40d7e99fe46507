//! Tests of the dispatch of jobs to workers.

mod dispatcher;
