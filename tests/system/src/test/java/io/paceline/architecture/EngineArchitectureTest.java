package io.paceline.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.paceline.gossip.internal.wire.Keyring;
import io.paceline.gossip.internal.wire.MessageCodec;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.StreamDecoder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the protocol engines are deterministic and that only the transport uses sockets.
 */
final class EngineArchitectureTest {
  private static final JavaClasses CLASSES = CompiledProject.classesOf("gossip-core");

  /** Packages with injected time and randomness, so that runs are reproducible. */
  private static final String[] ENGINE = {
    "io.paceline.gossip.internal.message",
    "io.paceline.gossip.internal.swim",
    "io.paceline.gossip.internal.serf",
    "io.paceline.gossip.internal.replication",
    "io.paceline.gossip.internal.engine"
  };

  @Test
  void engine_does_not_know_packets_streams_or_encryption() {
    noClasses()
        .that()
        .resideInAnyPackage(ENGINE)
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            PacketCodec.class,
            StreamCodec.class,
            StreamDecoder.class,
            MessageCodec.class,
            Keyring.class)
        .check(CLASSES);
  }

  @Test
  void only_the_transport_knows_sockets() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.paceline.gossip.internal.transport")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.netty.channel..", "io.netty.bootstrap..")
        .check(CLASSES);
  }

  @Test
  void lower_layers_do_not_depend_on_gossip_node() {
    noClasses()
        .that()
        .resideInAPackage("io.paceline.gossip.*..")
        .and()
        .resideOutsideOfPackage("io.paceline.gossip.internal.node")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("io.paceline.gossip.GossipNode")
        .check(CLASSES);
  }

  @Test
  void engine_has_no_socket_thread_lock_or_clock_of_its_own() {
    noClasses()
        .that()
        .resideInAnyPackage(ENGINE)
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("io.netty.channel..", "java.nio.channels..", "java.nio.file..")
                .or(concurrency())
                .or(
                    named(
                        "java.time.Clock",
                        "java.time.InstantSource",
                        "java.net.Socket",
                        "java.net.DatagramSocket",
                        "java.lang.Thread",
                        "java.util.Timer",
                        "java.util.Random",
                        "java.util.SplittableRandom",
                        "java.security.SecureRandom")))
        .check(CLASSES);
  }

  @Test
  void engine_uses_no_system_clock_or_random() {
    noClasses()
        .that()
        .resideInAnyPackage(ENGINE)
        .should()
        .callMethodWhere(
            call(System.class, "nanoTime|currentTimeMillis")
                .or(call(Math.class, "random"))
                .or(call(UUID.class, "randomUUID"))
                .or(call(java.time.Instant.class, "now"))
                .or(call(java.util.random.RandomGenerator.class, "of|getDefault"))
                .or(
                    call(Collections.class, "shuffle")
                        .and(DescribedPredicate.not(withParameters(2)))))
        .check(CLASSES);
  }

  /**
   * The JDK's immutable sets and maps are banned because their iteration order varies between JVM
   * runs. Single-element collections are fine.
   */
  @Test
  void engine_has_no_collection_of_unrepeatable_order() {
    noClasses()
        .that()
        .resideInAnyPackage(ENGINE)
        .should()
        .callMethodWhere(
            call(Set.class, "of")
                .and(withParameters(2))
                .or(call(Map.class, "of").and(withParameters(4)))
                .or(call(Set.class, "copyOf"))
                .or(call(Map.class, "copyOf|ofEntries")))
        .check(CLASSES);
  }

  @Test
  void engine_is_not_synchronized() {
    noMethods()
        .that()
        .areDeclaredInClassesThat()
        .resideInAnyPackage(ENGINE)
        .should()
        .haveModifier(JavaModifier.SYNCHRONIZED)
        .check(CLASSES);
  }

  private static DescribedPredicate<JavaClass> concurrency() {
    return resideInAnyPackage("java.util.concurrent..")
        .and(DescribedPredicate.not(named(TimeUnit.class.getName())))
        .as("java.util.concurrent but TimeUnit");
  }

  private static DescribedPredicate<JavaClass> named(String... names) {
    List<String> wanted = List.of(names);
    return DescribedPredicate.describe(
        "one of " + wanted, found -> wanted.contains(found.getName()));
  }

  private static DescribedPredicate<JavaCall<?>> call(Class<?> type, String methods) {
    return DescribedPredicate.describe(
        type.getSimpleName() + "." + methods,
        call -> call.getTargetOwner().isEquivalentTo(type) && call.getName().matches(methods));
  }

  private static DescribedPredicate<JavaCall<?>> withParameters(int atLeast) {
    return DescribedPredicate.describe(
        "with " + atLeast + " or more parameters",
        call -> {
          List<JavaClass> types = call.getTarget().getRawParameterTypes();
          return types.size() >= atLeast || (!types.isEmpty() && types.get(0).isArray());
        });
  }
}
