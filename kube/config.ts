// What is read from the environment: where the API server is, which Kubernetes tells every pod there.

export function podEnvironment(): NodeJS.ProcessEnv {
  const { KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } = process.env;
  return { KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT };
}
