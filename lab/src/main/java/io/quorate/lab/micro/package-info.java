/** JMH benchmarks of frequently executed pure functions. */
@NullMarked
package io.quorate.lab.micro;

import org.jspecify.annotations.NullMarked;
