package io.paceline.testing;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/** Runs the rounds of a {@link Randomized} test. Each round is reported as one test. */
final class RandomizedExtension implements TestTemplateInvocationContextProvider {
  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    Randomized test = context.getRequiredTestMethod().getAnnotation(Randomized.class);
    long first = firstSeed(test);
    AtomicBoolean failed = new AtomicBoolean();
    // JUnit runs each round before it takes the next one from the stream.
    return LongStream.iterate(0, isDue(test).and(round -> !failed.get()), round -> round + 1)
        .mapToObj(round -> new Round(first + round, failed));
  }

  private static long firstSeed(Randomized test) {
    return Suite.EXTENDED.isSelected() || test.firstSeed() == Randomized.NEW_SEED
        ? RandomSeed.next()
        : RandomSeed.replayed().orElse(test.firstSeed());
  }

  private static LongPredicate isDue(Randomized test) {
    Integer rounds = Integer.getInteger("paceline.rounds");
    if (rounds != null) {
      return round -> round < rounds;
    }
    if (RandomSeed.replayed().isPresent()) {
      return round -> round == 0;
    }
    Duration budget = Duration.ofSeconds(Suite.EXTENDED.isSelected() ? test.budgetSeconds() : 0);
    long start = System.nanoTime();
    return round -> round < test.rounds() || System.nanoTime() - start < budget.toNanos();
  }

  private record Round(long seed, AtomicBoolean failed)
      implements TestTemplateInvocationContext, ParameterResolver, TestExecutionExceptionHandler {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == long.class;
    }

    @Override
    public Long resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return seed;
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
      failed.set(true);
      throw new AssertionError("failed with -Dpaceline.seed=" + seed + ": " + failure, failure);
    }
  }
}
