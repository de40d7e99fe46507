//! Tests of the commands that change the catalog.

mod api_keys;
mod conflicts;
mod guards;
mod joining;
mod lending;
mod lookups;
mod model;
mod renames;
mod route_sets;
mod routes;
mod routing;
mod support;
mod targets;
mod update;
mod validation;
mod webhooks;
