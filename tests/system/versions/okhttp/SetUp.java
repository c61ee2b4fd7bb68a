import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.okhttp.DiscoveryInterceptor;
import okhttp3.OkHttpClient;

/** Sets up the adapter. */
class SetUp {
  public static void main(String[] args) {
    DiscoveryInterceptor.install(new OkHttpClient.Builder(), InMemoryCatalog.create());
  }
}
