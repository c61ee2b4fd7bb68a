import io.paceline.okhttp.DiscoveryInterceptor;
import okhttp3.OkHttpClient;

/** Sets the adapter up. It checks the version of OkHttp first, so it needs no catalog. */
class SetUp {
  public static void main(String[] args) {
    DiscoveryInterceptor.install(new OkHttpClient.Builder(), null);
  }
}
