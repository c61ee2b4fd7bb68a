package io.paceline.system.applications;

import static io.paceline.system.applications.SampleLauncher.finish;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The build tests each adapter at one end of the version range in docs/guide/calls.md. This class
 * tests the other end, and a release before the range.
 */
@Extended
@Tag("applications")
class AdapterVersionsIT {
  @AutoClose private final SampleLauncher launcher = new SampleLauncher();

  @Test
  void the_grpc_adapter_works_with_the_oldest_grpc() throws IOException {
    assertTestsPass("grpc", "GrpcContractTest,ChooserLoadBalancerTest", "-Dgrpc.version=1.68.1");
  }

  @Test
  void the_okhttp_adapter_works_with_the_oldest_okhttp() throws IOException {
    assertTestsPass("okhttp", "DiscoveryInterceptorTest", "-Dokhttp.version=5.4.0");
  }

  /** The oldest supported release reports a timeout of the JDK client differently. */
  @Test
  void the_spring_adapter_works_with_the_rest_client_of_spring_boot_3_5_0() throws IOException {
    assertTestsPass(
        "spring",
        "ClientsContractTest$RestClientOnJdk,ServletGatewayContractTest",
        "-Dspring-boot.version=3.5.0 -Dspring-cloud-4-{commons,gateway}.version=4.3.0");
  }

  @ParameterizedTest
  @CsvSource({"grpc, io.grpc:grpc-bom", "okhttp, com.squareup.okhttp3:okhttp-bom"})
  void an_unsupported_release_is_rejected_with_the_bom_to_import(String adapter, String bom)
      throws IOException {
    SampleApp app = new SampleApp("clients", "unsupported", "app.AdapterSetup");
    assertThat(finish(launcher.start(app, "adapter=" + adapter), 1))
        .contains("IllegalStateException: paceline-" + adapter + " needs", "import " + bom);
  }

  /** Runs an adapter's tests without recompiling it, because applications don't either. */
  private static void assertTestsPass(String adapter, String tests, String versions)
      throws IOException {
    try (Shell shell = new Shell(Files.createDirectories(SampleLauncher.LOGS), Map.of())) {
      shell.run("tests/apps/repository tests/apps/target/repository");
      shell.run(
          """
          mvn -B surefire:test -pl adapters/%s -Dtest='%s' %s -Dtest.tags='!interop' \
          -Dmaven.repo.local="$PWD/tests/apps/target/repository" -Dtest.processes=1 \
          -Dsurefire.failIfNoSpecifiedTests -DfailIfNoTests -Dsurefire.reportNameSuffix=versions
          """
              .formatted(adapter, tests, versions));
    }
  }
}
