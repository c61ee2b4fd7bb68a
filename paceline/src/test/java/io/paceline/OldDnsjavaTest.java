package io.paceline;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that every feature that uses dnsjava checks its version. The class loader hides a class
 * that 3.4.0 added; {@code ClassPathsIT} tests the real dnsjava 2.
 */
class OldDnsjavaTest {
  /** Runs in the class loader under test. */
  public static final class Application {
    private Application() {}

    public static void run(String feature) throws IOException {
      Paceline.Builder builder = Paceline.builder().bind("127.0.0.1:0");
      switch (feature) {
        case "DNS" -> builder.dns(0);
        case "mDNS" ->
            builder.environment(
                Map.of("PACELINE_MDNS", "127.0.0.1", "PACELINE_MDNS_PUBLISH", "web"));
        default -> builder.join(feature);
      }
      builder.start().close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"DNS", "mDNS", "mdns", "srv:seeds.example.net"})
  void startup_fails_and_names_the_version_that_it_needs(String feature) throws Exception {
    try (URLClassLoader loader = withOldDnsjava()) {
      var run = loader.loadClass(Application.class.getName()).getMethod("run", String.class);

      assertThatThrownBy(() -> run.invoke(null, feature))
          .cause()
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("needs dnsjava:dnsjava 3.4.0 or newer");
    }
  }

  private static URLClassLoader withOldDnsjava() throws IOException {
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      jars.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.equals("org.xbill.DNS.ExtendedErrorCodeOption")) {
          throw new ClassNotFoundException(name);
        }
        return super.findClass(name);
      }
    };
  }
}
