/// The author of a URL, which decides where the URL may lead.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChosenBy {
    /// The URL is in the node's configuration, and may lead to any network.
    Operator,
    /// The URL came with a request, a token or an object of the catalog, and may lead only to the allowed networks.
    ApiClient,
}
