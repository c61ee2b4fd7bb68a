import io.paceline.grpc.PacelineNameResolverProvider;

/** Sets the adapter up. It checks the version of gRPC first, so it needs no catalog. */
class SetUp {
  public static void main(String[] args) {
    new PacelineNameResolverProvider(null);
  }
}
