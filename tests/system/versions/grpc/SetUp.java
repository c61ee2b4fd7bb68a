import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.grpc.PacelineNameResolverProvider;

/** Sets up the adapter. */
class SetUp {
  public static void main(String[] args) {
    new PacelineNameResolverProvider(InMemoryCatalog.create());
  }
}
