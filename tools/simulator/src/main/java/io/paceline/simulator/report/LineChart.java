package io.paceline.simulator.report;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Dimension;
import java.awt.Font;
import java.awt.Rectangle;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.apache.batik.svggen.SVGGraphics2D;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.LogarithmicAxis;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.plot.XYPlot;
import org.jfree.chart.renderer.xy.XYLineAndShapeRenderer;
import org.jfree.chart.ui.RectangleEdge;
import org.jfree.data.xy.XYSeries;
import org.jfree.data.xy.XYSeriesCollection;
import org.w3c.dom.Document;

/** A line chart, rendered with JFreeChart and exported to SVG with Batik. Not thread-safe. */
public final class LineChart {
  private static final Dimension SIZE = new Dimension(800, 380);

  /** The colorblind-safe Okabe-Ito palette. */
  private static final List<Integer> COLORS =
      List.of(0x000000, 0xe69f00, 0x56b4e9, 0xcc79a7, 0xd55e00, 0x009e73, 0x0072b2);

  /** An axis that scales automatically to fit the data. */
  public record Axis(String title, boolean isLogarithmic) {
    /** Returns a linear axis that starts at 0. */
    public static Axis linear(String title) {
      return new Axis(title, false);
    }

    /** Returns a logarithmic axis that is nearly linear below 10, so that it can show 0. */
    public static Axis logarithmic(String title) {
      return new Axis(title, true);
    }

    private NumberAxis create() {
      if (!isLogarithmic) {
        return new NumberAxis(title);
      }
      LogarithmicAxis axis = new LogarithmicAxis(title);
      axis.setAllowNegativesFlag(true);
      return axis;
    }
  }

  private final String title;
  private final Axis xAxis;
  private final Axis yAxis;
  private final Map<String, XYSeries> lines = new LinkedHashMap<>();

  /** Creates an empty chart. */
  public LineChart(String title, Axis xAxis, Axis yAxis) {
    this.title = title;
    this.xAxis = xAxis;
    this.yAxis = yAxis;
  }

  /** Adds a point to the named line. */
  public void add(String line, double x, double y) {
    lines.computeIfAbsent(line, XYSeries::new).add(x, y);
  }

  /**
   * Writes the chart to a file. At least one font must be installed, because layout needs font
   * metrics.
   */
  public void write(Path file) throws IOException {
    SVGGraphics2D svg = new SVGGraphics2D(emptyDocument());
    svg.setSVGCanvasSize(SIZE);
    chart().draw(svg, new Rectangle(SIZE));
    try (Writer writer = Files.newBufferedWriter(file)) {
      svg.stream(writer);
    }
  }

  private static Document emptyDocument() {
    try {
      return DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().newDocument();
    } catch (ParserConfigurationException e) {
      throw new IllegalStateException("could not create an XML document", e);
    }
  }

  private JFreeChart chart() {
    XYSeriesCollection data = new XYSeriesCollection();
    lines.values().forEach(data::addSeries);
    XYLineAndShapeRenderer renderer = new XYLineAndShapeRenderer();
    for (int i = 0; i < lines.size(); i++) {
      renderer.setSeriesPaint(i, new Color(COLORS.get(i % COLORS.size())));
      renderer.setSeriesStroke(i, new BasicStroke(2));
    }
    XYPlot plot = new XYPlot(data, xAxis.create(), yAxis.create(), renderer);
    JFreeChart chart = new JFreeChart(title, new Font(Font.SANS_SERIF, Font.BOLD, 15), plot, true);
    chart.setBackgroundPaint(Color.WHITE);
    chart.getLegend().setPosition(RectangleEdge.RIGHT);
    return chart;
  }
}
