// Puts one thread of the JVM on an application's host. The threads that it starts stay there too.
#define _GNU_SOURCE
#include <fcntl.h>
#include <jni.h>
#include <sched.h>
#include <unistd.h>

// Returns 0, or -1 if the thread could not enter the network namespace at the given path.
JNIEXPORT jint JNICALL Java_FaultyApp_enter(JNIEnv *env, jclass class, jstring namespace) {
    (void)class;
    const char *path = (*env)->GetStringUTFChars(env, namespace, NULL);
    if (path == NULL) {
        return -1;
    }
    int file = open(path, O_RDONLY);
    (*env)->ReleaseStringUTFChars(env, namespace, path);
    if (file < 0) {
        return -1;
    }
    int status = setns(file, CLONE_NEWNET);
    close(file);
    return status;
}
