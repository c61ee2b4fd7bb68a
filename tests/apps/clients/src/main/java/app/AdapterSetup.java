package app;

import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.grpc.PacelineNameResolverProvider;
import io.paceline.okhttp.DiscoveryInterceptor;
import okhttp3.OkHttpClient;

/** Sets up the adapter that the system property "adapter" names. */
class AdapterSetup {
  public static void main(String[] args) {
    var catalog = InMemoryCatalog.create();
    switch (System.getProperty("adapter")) {
      case "grpc" -> new PacelineNameResolverProvider(catalog);
      case "okhttp" -> DiscoveryInterceptor.install(new OkHttpClient.Builder(), catalog);
      default -> throw new IllegalArgumentException("unknown adapter");
    }
  }
}
