package io.paceline.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Enforces the dependency rules of {@code consul-agentless} from docs/ARCHITECTURE.md. */
final class ConsulArchitectureTest {
  private static final String INTERNAL = "io.paceline.consul.internal.";

  @Test
  void every_package_is_in_the_table_of_layers() {
    assertThat(layers().stream().flatMap(List::stream))
        .containsExactlyInAnyOrderElementsOf(
            CompiledProject.classesOf("consul-agentless").stream()
                .map(JavaClass::getPackageName)
                .filter(name -> name.startsWith(INTERNAL))
                .collect(toSet()));
  }

  @Test
  void a_package_uses_only_those_in_lower_rows() {
    List<String> sameOrHigher = new ArrayList<>();
    for (List<String> layer : layers()) {
      sameOrHigher.addAll(layer);
      for (String name : layer) {
        noClasses()
            .that()
            .resideInAPackage(name)
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(sameOrHigher.toArray(String[]::new))
                    .and(not(resideInAPackage(name))))
            .check(CompiledProject.classesOf("consul-agentless"));
      }
    }
  }

  /** Returns the packages in each row of the table, from the top. */
  private static List<List<String>> layers() {
    String section =
        CompiledProject.find(
                "(?s)## The layers of the Consul client(.*?)\n## ", "docs/ARCHITECTURE.md")
            .findFirst()
            .orElseThrow()
            .group(1);
    Pattern name = Pattern.compile("`(\\w+)`");
    return section
        .lines()
        .filter(line -> line.matches("\\| \\[?`.*"))
        .map(row -> row.substring(0, row.indexOf('|', 1)))
        .map(cell -> name.matcher(cell).results().map(found -> INTERNAL + found.group(1)).toList())
        .toList();
  }

  @Test
  void only_the_gossip_package_depends_on_gossip() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.paceline.consul.internal.gossip")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.paceline..")
                .and(
                    resideOutsideOfPackages(
                        "io.paceline.consul..",
                        "io.paceline.catalog..",
                        "io.paceline.probes..",
                        "io.paceline.common.internal.collect",
                        "io.paceline.common.internal.concurrent",
                        "io.paceline.common.internal.files",
                        "io.paceline.common.internal.hash",
                        "io.paceline.common.internal.net",
                        "io.paceline.common.internal.ratelimit",
                        "io.paceline.common.internal.tls",
                        "io.paceline.common.internal.validation")))
        .check(CompiledProject.classesOf("consul-agentless"));
  }
}
