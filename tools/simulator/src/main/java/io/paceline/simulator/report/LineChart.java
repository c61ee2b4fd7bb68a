package io.paceline.simulator.report;

import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * A line chart in SVG. The same points give the same text on every machine, because no font is
 * measured. Not thread-safe.
 */
public final class LineChart {
  private static final int LEFT = 85;
  private static final int RIGHT = 560;
  private static final int TOP = 45;
  private static final int BOTTOM = 325;
  private static final int LEGEND = RIGHT + 25;

  /** Okabe and Ito's palette, which colour-blind readers can tell apart. */
  private static final List<String> COLOURS =
      List.of("#000000", "#e69f00", "#56b4e9", "#cc79a7", "#d55e00", "#009e73", "#0072b2");

  private static final String DOCUMENT =
      """
      <svg xmlns="http://www.w3.org/2000/svg" width="800" height="380" viewBox="0 0 800 380" \
      role="img" font-family="sans-serif" font-size="13">
      <title>%1$s</title>
      <rect width="800" height="380" fill="white"/>
      <text x="85" y="25" font-size="15" font-weight="bold">%1$s</text>
      <text x="322" y="368" text-anchor="middle">%2$s</text>
      <text transform="translate(18 185) rotate(-90)" text-anchor="middle">%3$s</text>
      """;

  private record Point(double x, double y) {}

  private final String title;
  private final Axis xAxis;
  private final Axis yAxis;
  private final Map<String, List<Point>> lines = new LinkedHashMap<>();

  /** A chart without lines. */
  public LineChart(String title, Axis xAxis, Axis yAxis) {
    this.title = title;
    this.xAxis = xAxis;
    this.yAxis = yAxis;
  }

  /**
   * Appends a point to the line of that name. The legend has room for about 28 characters.
   *
   * @throws IllegalArgumentException if a coordinate is negative or not finite
   */
  public void add(String line, double x, double y) {
    if (x < 0 || y < 0 || !Double.isFinite(x + y)) {
      throw new IllegalArgumentException(
          "point (" + x + ", " + y + ") of " + line + " must be finite and not negative");
    }
    lines.computeIfAbsent(line, name -> new ArrayList<>()).add(new Point(x, y));
  }

  /** The whole document. */
  public String svg() {
    return new Drawing().draw();
  }

  private double[] values(ToDoubleFunction<Point> coordinate) {
    return lines.values().stream().flatMap(List::stream).mapToDouble(coordinate).toArray();
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  private final class Drawing {
    private final double[] xTicks = xAxis.ticks(values(Point::x));
    private final double[] yTicks = yAxis.ticks(values(Point::y));
    private final StringBuilder svg = new StringBuilder();

    String draw() {
      svg.append(DOCUMENT.formatted(escape(title), escape(xAxis.title()), escape(yAxis.title())));
      grid();
      int index = 0;
      for (Map.Entry<String, List<Point>> line : lines.entrySet()) {
        line(index++, line.getKey(), line.getValue());
      }
      return svg + "</svg>\n";
    }

    private void grid() {
      DecimalFormat label =
          new DecimalFormat("#,##0.######", new DecimalFormatSymbols(Locale.ROOT));
      for (double tick : xTicks) {
        svg.append("<path stroke=\"#ddd\" d=\"M" + x(tick) + " " + TOP + "V" + BOTTOM + "\"/>");
        text(x(tick), BOTTOM + 20, "middle", label.format(tick));
      }
      for (double tick : yTicks) {
        svg.append("<path stroke=\"#ddd\" d=\"M" + LEFT + " " + y(tick) + "H" + RIGHT + "\"/>");
        text(LEFT - 8, y(tick) + 4, "end", label.format(tick));
      }
    }

    private void line(int index, String name, List<Point> points) {
      String colour = COLOURS.get(index % COLOURS.size());
      int legendY = TOP + 10 + 22 * index;
      svg.append("<g stroke=\"" + colour + "\" fill=\"" + colour + "\" stroke-width=\"2\">");
      svg.append("<polyline fill=\"none\" points=\"");
      points.forEach(point -> svg.append(x(point.x) + "," + y(point.y) + " "));
      svg.append("\"/>");
      for (Point point : points) {
        svg.append("<circle r=\"2\" cx=\"" + x(point.x) + "\" cy=\"" + y(point.y) + "\"/>");
      }
      svg.append("<path d=\"M" + LEGEND + " " + legendY + "h20\"/></g>");
      text(LEGEND + 26, legendY + 4, "start", name);
    }

    private void text(long x, long y, String anchor, String text) {
      svg.append("<text x=\"" + x + "\" y=\"" + y + "\" text-anchor=\"" + anchor + "\">");
      svg.append(escape(text)).append("</text>\n");
    }

    private long x(double value) {
      return Math.round(LEFT + (RIGHT - LEFT) * xAxis.position(value, xTicks));
    }

    private long y(double value) {
      return Math.round(BOTTOM - (BOTTOM - TOP) * yAxis.position(value, yTicks));
    }
  }
}
