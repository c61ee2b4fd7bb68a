package io.paceline.internal.wiring;

import static java.util.Objects.requireNonNull;

import io.paceline.Paceline;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.internal.settings.Customizations;
import io.paceline.internal.settings.SettingValues;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Gives the agent, the framework adapters and the test kit access to private fields of {@link
 * Paceline} and its builder, like the JDK's {@code SharedSecrets}. This keeps internal types out of
 * the public API.
 */
public final class PacelineInternals {
  private record Accessors(
      Function<Paceline, PacelineRuntime> runtime,
      Function<Paceline.Builder, Customizations> customizations,
      BiConsumer<Paceline.Builder, SettingValues> setValues) {}

  private static volatile @Nullable Accessors accessors;

  private PacelineInternals() {}

  /**
   * Installs the accessors. This is called when the {@link Paceline} class is initialized, before
   * any instance or builder exists.
   */
  public static void setAccessors(
      Function<Paceline, PacelineRuntime> runtime,
      Function<Paceline.Builder, Customizations> customizations,
      BiConsumer<Paceline.Builder, SettingValues> setValues) {
    accessors = new Accessors(runtime, customizations, setValues);
  }

  /** Returns the runtime behind the given member. */
  public static PacelineRuntime runtime(Paceline paceline) {
    return requireNonNull(accessors).runtime.apply(paceline);
  }

  /** Returns a builder with values that were read from flags, files or properties. */
  public static Paceline.Builder builder(SettingValues values) {
    Paceline.Builder builder = Paceline.builder();
    requireNonNull(accessors).setValues.accept(builder, values);
    return builder;
  }

  /** Returns the customizations that a builder applies after the settings. */
  public static Customizations customizations(Paceline.Builder builder) {
    return requireNonNull(accessors).customizations.apply(builder);
  }

  /**
   * Adds a gossip customization to the builder's {@link #customizations}, and returns the builder.
   */
  public static Paceline.Builder customizeGossip(
      Paceline.Builder builder, UnaryOperator<GossipConfig.Builder> change) {
    customizations(builder).gossip.add(change);
    return builder;
  }
}
