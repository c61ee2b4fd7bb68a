package io.paceline.testkit;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives each JUnit 5 or 6 test its own {@link TestCluster} as a parameter, and closes it after the
 * test. The test's {@code @BeforeEach} and {@code @AfterEach} methods get the same cluster. Add
 * {@code @ExtendWith(TestClusterExtension.class)} to the class or the method. Thread-safe.
 */
public class TestClusterExtension implements ParameterResolver, AfterEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(TestClusterExtension.class);

  /** Creates the extension. JUnit calls this constructor. */
  public TestClusterExtension() {}

  /**
   * Creates the cluster for a test. This is called when a method first needs the cluster, on that
   * method's thread. Framework extensions override this to call {@link TestCluster#around}.
   */
  protected TestCluster create(ExtensionContext test) {
    return new TestCluster();
  }

  @Override
  public final boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public final TestCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "a TestCluster belongs to one test: declare it as a parameter of the test or of a"
              + " @BeforeEach method, not of "
              + parameter.getDeclaringExecutable().getName());
    }
    Store store = context.getStore(NAMESPACE);
    TestCluster cluster = store.get(TestCluster.class, TestCluster.class);
    if (cluster == null) {
      cluster = create(context);
      store.put(TestCluster.class, cluster);
    }
    return cluster;
  }

  /** Closes the cluster, because JUnit versions before 5.13 don't close stored values. */
  @Override
  public void afterEach(ExtensionContext context) {
    TestCluster cluster = context.getStore(NAMESPACE).remove(TestCluster.class, TestCluster.class);
    if (cluster != null) {
      cluster.close();
    }
  }
}
