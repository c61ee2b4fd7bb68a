import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.grpc.PacelineNameResolverProvider;

/** Sets the adapter up. */
class SetUp {
  public static void main(String[] args) {
    new PacelineNameResolverProvider(InMemoryCatalog.create());
  }
}
