/** Charts of values over time. */
@NullMarked
package io.quorate.bench.chart;

import org.jspecify.annotations.NullMarked;
