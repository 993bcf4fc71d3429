-- compatible
-- Finds the other orders that have a signature, and the recorded revocations of a certificate.
CREATE INDEX documentos_assinados_assinaturas ON documentos_assinados USING gin ((verificacao->'signatures') jsonb_path_ops);
