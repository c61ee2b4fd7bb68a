package io.paceline.simulator.lifeguard;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The command {@code lifeguard}: runs all experiments, prints tables and writes charts. */
public final class LifeguardReport {
  private final Experiment main;
  private final Experiment reduced;

  LifeguardReport(Experiment main, Experiment reduced) {
    this.main = main;
    this.reduced = reduced;
  }

  /**
   * A report with one round for each seed.
   *
   * @param onlyReduced whether the reduced grid replaces the paper's
   */
  public static LifeguardReport of(boolean onlyReduced, long firstSeed, long lastSeed) {
    Experiment reduced = new Experiment(Grid.REDUCED, firstSeed, lastSeed);
    return new LifeguardReport(
        onlyReduced ? reduced : new Experiment(Grid.PAPER, firstSeed, lastSeed), reduced);
  }

  /**
   * Takes minutes, and prints each table when it is complete.
   *
   * @throws IOException if the folder for the charts cannot be created or written
   */
  public void write(PrintStream out, Path folder) throws IOException {
    Files.createDirectories(folder);
    Tables tables = new Tables(main);
    out.printf("Lifeguard reproduced: %s%n%n", main);
    out.println(tables.falsePositives());
    out.println(tables.latencyAndLoad());
    new Charts(main, folder).write();
    out.printf("Beyond Lifeguard: %s%n%n", reduced);
    out.println(tables.comparison(Arm.ADDITIONS, reduced));
    out.println("The charts are in " + folder);
  }
}
