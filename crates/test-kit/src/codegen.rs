//! Changes to the code that tonic generates.

/// Rewrites the traits of services, so that they are implemented with a plain `async fn`.
///
/// `#[async_trait]` gives each method lifetime bounds, under which rustc cannot use its cache of the types that are `Send`. It
/// then proves that again for every type that the service reaches, which took two thirds of the time of a crate of services.
#[must_use]
pub fn without_async_trait(code: &str) -> String {
    // The methods of clients are `pub`, so this finds only those of traits.
    const METHOD: &str = "\n        async fn ";

    let code = code.replace("    #[async_trait]\n", "");
    let mut parts = code.split(METHOD);
    let mut patched = parts.next().unwrap_or_default().to_owned();
    for method in parts {
        let (head, rest) = method.split_once(" -> ").expect("a method has a result");
        let (output, rest) = rest.split_once(';').expect("a method has no body");
        patched += &format!("\n        fn {head} -> impl Future<Output = {output}> + Send;{rest}");
    }
    patched
}
