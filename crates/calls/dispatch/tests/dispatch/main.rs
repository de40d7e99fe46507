//! Tests of the routes that inbound and outbound calls take.

mod call_paths;
mod carrier_paths;
mod lists;
mod naive;
mod numbers;
mod placement;
mod projects;
mod route_sets;
mod splits;
