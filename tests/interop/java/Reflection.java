import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Stream;

/** Reaches Kafka's internal classes, which move between packages from one release to the next. */
final class Reflection {
    /** Calls a method by name and argument count; a static one if {@code target} is a class. */
    static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Class<?> type = target instanceof Class<?> given ? given : target.getClass();
        Method method = Stream.of(type.getMethods(), type.getDeclaredMethods())
                .flatMap(Arrays::stream)
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(type.getName() + "." + name));
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }

    /** Instantiates the first of these classes that the release has. */
    static Object create(String... classNames) throws ReflectiveOperationException {
        var missing = new ClassNotFoundException(String.join(" or ", classNames));
        for (var name : classNames) {
            try {
                return Class.forName(name).getConstructor().newInstance();
            } catch (ClassNotFoundException e) {
                missing.addSuppressed(e);
            }
        }
        throw missing;
    }
}
